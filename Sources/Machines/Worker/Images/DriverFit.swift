import Market
import WorkerProtocol

/// Which software runs on a GPU with the machine's NVIDIA driver.
struct DriverFit {
  /// The variables that ``check(image:variables:)`` reads.
  static let variableNames: [String] = ["NVIDIA_REQUIRE_CUDA", "NVIDIA_DISABLE_REQUIRE"]

  let driver: DriverVersion
  /// The newest CUDA that the driver supports.
  let cuda: DriverVersion
  /// The name of the board.
  let gpu: String
  let software: SoftwareTable

  /// What keeps pip and uv from installing a PyTorch that would not work; nil if the newest one does, or none.
  func constraints(in image: String) -> String? {
    let lines = software.torchBuild(driver: driver, gpu: gpu, image: image)?.constraints ?? []
    return lines.isEmpty ? nil : lines.map { $0 + "\n" }.joined()
  }

  /// Throws if an image's programs would find no GPU. NVIDIA's toolkit checks this only without CDI.
  ///
  /// - Parameter variables: those of the image and of the renter.
  func check(image: String, variables: [String: String]) throws(StorageError) {
    guard !["1", "true"].contains(variables["NVIDIA_DISABLE_REQUIRE"]?.lowercased()) else { return }
    let requirement = variables["NVIDIA_REQUIRE_CUDA"] ?? ""
    let stated = requirement.firstMatch(of: /cuda>=([0-9]+)/).flatMap { UInt32($0.1) }
    guard let needed = stated ?? CUDAImage.cudaMajor(inName: image), needed > cuda.major else { return }
    // NVIDIA's images list the older drivers for which they bring libraries. Those work only on data centre GPUs.
    let isDataCentreGPU = !gpu.contains(/GeForce|RTX|TITAN|Quadro/)
    if isDataCentreGPU, requirement.contains("driver>=\(driver.major),") { return }
    throw StorageError("it needs CUDA \(needed), and this machine's driver \(driver) supports only CUDA \(cuda)")
  }

  /// What the owner loses by keeping this driver; nil if nothing.
  var warning: CheckFinding? {
    let uses =
      StockImage.allCases.map { (name: "the template \($0.rawValue)", needs: software[$0].needs) }
      + software.torchBuilds.prefix(1).map { (name: "PyTorch \($0.since) and later", needs: $0.needs) }
    let ruledOut = uses.filter { $0.needs.supports(gpu: gpu) && driver < $0.needs.driver }
    guard let sufficient = ruledOut.map(\.needs.driver).max() else { return nil }
    let detail = "driver \(driver) rules out \(ruledOut.map(\.name).joined(separator: ", "))"
    return CheckFinding("driver", .warning, detail, fix: "install NVIDIA's driver \(sufficient) or later")
  }
}

extension DriverFit {
  /// Nil unless one of the GPUs is NVIDIA's, and the driver states its versions.
  init?(_ gpus: [MachineGPU], in inventory: MachineGPUs.Inventory, software: SoftwareTable) {
    guard let gpu = gpus.first(where: { $0.vendor == "NVIDIA" }),
      let driver = inventory.driver.flatMap({ DriverVersion($0) }),
      let cuda = inventory.cuda.flatMap({ DriverVersion($0) })
    else { return nil }
    self.init(driver: driver, cuda: cuda, gpu: gpu.document.name, software: software)
  }
}
