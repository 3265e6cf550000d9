import Market

/// What software that is built with CUDA needs of a machine.
public struct CUDANeeds: Codable, Hashable, Sendable {
  /// The version of CUDA.
  public var cuda: DriverVersion
  /// The oldest NVIDIA driver.
  public var driver: DriverVersion
  /// A word from the name of each GPU on which it does not run.
  public var unsupportedGpus: [String] = []

  static let driver550: CUDANeeds = CUDANeeds(
    cuda: DriverVersion(numbers: [12, 4]), driver: DriverVersion(numbers: [550]))
  static let cuda12 = CUDANeeds(cuda: DriverVersion(numbers: [12, 8]), driver: DriverVersion(numbers: [570]))
  static let cuda13 = CUDANeeds(cuda: DriverVersion(numbers: [13]), driver: DriverVersion(numbers: [580]))

  /// Whether it runs on one of NVIDIA's GPUs, given the name of the board or of its class.
  public func supports(gpu name: String) -> Bool {
    let words = name.uppercased().split { $0 == " " || $0 == "-" }
    return !unsupportedGpus.contains { words.contains($0.uppercased()[...]) }
  }
}

/// An image, pinned so that what it needs of a machine does not change.
public struct CUDAImage: Codable, Hashable, Sendable {
  /// With its registry and tag.
  public var name: String
  /// What it needs of a machine.
  public var needs: CUDANeeds

  /// The only processors that it is built for; nil if it is built for the usual ones.
  public var architecture: ProcessorArchitecture?

  init(_ name: String, _ needs: CUDANeeds, notOn gpus: [String], onlyFor architecture: ProcessorArchitecture? = nil) {
    self.architecture = architecture
    self.name = name
    self.needs = needs
    self.needs.unsupportedGpus = gpus
  }

  /// The major version of CUDA that a name such as `pytorch:2.8.0-cuda12.8` or `vllm:cu129` states.
  public static func cudaMajor(inName name: String) -> UInt32? {
    name.firstMatch(of: /(?:cuda[:-]?|[:-]cu)(1[0-9])\.?[0-9]/).flatMap { UInt32($0.1) }
  }
}

/// The releases of PyTorch on PyPI that are built for the same machines.
public struct TorchBuild: Codable, Hashable, Sendable {
  /// The first of those releases.
  public var since: DriverVersion
  /// What they need of a machine.
  public var needs: CUDANeeds
  /// The lines of a constraints file that rule out all later builds.
  public var constraints: [String]

  init(since: [UInt32], cuda: [UInt32], driver: UInt32, notOn gpus: [String], constraints: [String]) {
    self.since = DriverVersion(numbers: since)
    self.constraints = constraints
    needs = CUDANeeds(
      cuda: DriverVersion(numbers: cuda), driver: DriverVersion(numbers: [driver]), unsupportedGpus: gpus)
  }
}
