import Market
import WorkerProtocol

extension CUDAImage {
  /// What the image needs of a machine.
  public var demand: MachineDemand {
    var demand = MachineDemand()
    demand.driver = needs.driver
    demand.cuda = needs.cuda
    return demand
  }

  /// Whether the image's programs run on the GPUs of a class.
  public func supports(_ gpuClass: NetworkDocument.GPUClassDocument) -> Bool {
    gpuClass.vendor.uppercased() == "NVIDIA" && needs.supports(gpu: gpuClass.model)
  }

  /// A sentence about a driver that is too old or unknown; nil when it is sufficient.
  ///
  /// - Parameter driver: what the provider's profile or offer states.
  public func warning(aboutDriver driver: String?) -> String? {
    let need = "The image needs NVIDIA driver \(needs.driver) or later"
    guard let version = driver.flatMap({ DriverVersion($0) }) else {
      return "\(need). This machine's driver version is unknown; run nvidia-smi in the lease to see it."
    }
    return version < needs.driver ? "\(need), and this machine has \(version). CUDA programs may fail." : nil
  }
}
