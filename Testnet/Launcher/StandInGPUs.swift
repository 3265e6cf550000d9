import Market
import NodeAPI
import WorkerProtocol

/// What `p2pnode worker --stand-in` takes in the place of the machine's own GPUs.
enum StandInGPUs {
  /// GPUs of each class that nothing is offered of at the start, for whoever sells more at a provider's console.
  /// Each one lengthens the start, because the worker checks it.
  static let sparePerClass: Int64 = 2

  /// The GPUs of a provider: one for each that `offers` sell, and some more of the same classes.
  ///
  /// - Parameters:
  ///   - node: the provider's number, so that no two providers have GPUs of the same name.
  ///   - kept: those of a former run, whose offers and leases may still stand.
  static func of(
    _ offers: [ReplayPlan.PlannedOffer], node: Int, genesis: Genesis, kept: [LeasedGPUDocument] = []
  ) -> [LeasedGPUDocument] {
    adding(to: kept, for: offers, node: node, genesis: genesis) { sold, _ in sold + sparePerClass }
  }

  /// The same with one spare GPU, and with no more new ones than the kept ones make necessary.
  static func covering(
    _ offers: [ReplayPlan.PlannedOffer], node: Int, genesis: Genesis, kept: [LeasedGPUDocument] = []
  ) -> [LeasedGPUDocument] {
    adding(to: kept, for: offers, node: node, genesis: genesis) { sold, present in max(0, sold + 1 - present) }
  }

  /// - Parameter count: how many GPUs to add of a class that is sold.
  private static func adding(
    to kept: [LeasedGPUDocument], for offers: [ReplayPlan.PlannedOffer], node: Int, genesis: Genesis,
    count: (_ sold: Int64, _ present: Int64) -> Int64
  ) -> [LeasedGPUDocument] {
    let machines = offers.map(\.machine)
    return genesis.gpuClasses.reduce(into: kept) { gpus, gpuClass in
      let sold = machines.filter { $0.gpuClass == gpuClass.id }.reduce(0) { $0 + $1.gpus }
      guard sold > 0 else { return }
      let name = boardName(of: gpuClass)
      let present = kept.count { $0.name == name && $0.memoryMib == gpuClass.vramMiB }
      for _ in 0..<count(sold, Int64(present)) {
        gpus.append(
          LeasedGPUDocument(id: "stand-in-\(node)-\(gpus.count + 1)", name: name, memoryMib: gpuClass.vramMiB))
      }
    }
  }

  /// The name that the driver gives a board of the class.
  static func boardName(of gpuClass: GPUClass) -> String {
    boardNames[gpuClass.id] ?? "\(gpuClass.vendor) \(gpuClass.model) \(gpuClass.interface)"
  }

  /// Where the name has more than vendor, model and interface, or does not say the interface.
  private static let boardNames = [
    "b200-sxm-180g": "NVIDIA B200",
    "h200-sxm-141g": "NVIDIA H200",
    "h100-sxm-80g": "NVIDIA H100 80GB HBM3",
    "a100-sxm-80g": "NVIDIA A100-SXM4-80GB",
    "a100-sxm-40g": "NVIDIA A100-SXM4-40GB",
    "a100-pcie-80g": "NVIDIA A100 80GB PCIe",
    "rtxpro6000s-96g": "NVIDIA RTX PRO 6000 Blackwell Server Edition",
    "rtx6000ada-48g": "NVIDIA RTX 6000 Ada Generation",
    "l40s-48g": "NVIDIA L40S",
    "a40-48g": "NVIDIA A40",
    "v100-16g": "Tesla V100-PCIE-16GB",
    "rtxa6000-48g": "NVIDIA RTX A6000",
    "rtxa2000-6g": "NVIDIA RTX A2000",
    "rtx5090-32g": "NVIDIA GeForce RTX 5090",
    "rtx4090-48g": "NVIDIA GeForce RTX 4090",
    "rtx4090-24g": "NVIDIA GeForce RTX 4090",
    "rtx4070tis-16g": "NVIDIA GeForce RTX 4070 Ti SUPER",
    "rtx4060ti-16g": "NVIDIA GeForce RTX 4060 Ti",
    "rtx3090-24g": "NVIDIA GeForce RTX 3090",
    "rtx3080-10g": "NVIDIA GeForce RTX 3080",
    "rtx3070-8g": "NVIDIA GeForce RTX 3070",
    "rtx3060ti-8g": "NVIDIA GeForce RTX 3060 Ti",
    "rtx3060-12g": "NVIDIA GeForce RTX 3060",
  ]
}
