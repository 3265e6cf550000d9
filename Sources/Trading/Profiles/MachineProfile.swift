import Market
import ProviderTerms
import Records
import Wire

/// What comes with a provider's GPUs of one class. A figure is nil when the provider does not state it.
public struct MachineProfile: Hashable, Sendable {
  /// A figure that the provider's worker may have measured. The order of the cases gives the bits on the wire.
  public enum Figure: String, CaseIterable, Sendable {
    case cores, memory, disk, bandwidth, driver, cuda
  }

  /// The most images that a profile lists for one class.
  public static let maximumImages = 4
  /// The allowed lengths of an image's name in bytes.
  public static let imageBytes = 1...128
  private static let classBytes = 1...64
  private static let maximumVersionBytes = 24

  /// The id of the class.
  public var gpuClass: String
  /// The most GPUs of this class in one machine.
  public var largestMachineGPUs: UInt32?
  /// Thousandths of a processor core for each GPU.
  public var millicoresPerGPU: UInt32?
  /// Main memory for each GPU.
  public var memoryMiBPerGPU: UInt32?
  /// Disk space for each GPU.
  public var diskMiBPerGPU: UInt32?
  /// The download bandwidth of the whole site in Mbit/s.
  public var downloadMbps: UInt32?
  /// The upload bandwidth of the whole site in Mbit/s.
  public var uploadMbps: UInt32?
  /// The version of the GPU driver; see ``isVersion(_:)``.
  public var driver: String?
  /// The highest CUDA version that the driver supports; see ``isVersion(_:)``.
  public var cuda: String?
  /// Images that start without a download; see ``isImage(_:)``.
  public var images: [String] = []
  /// The figures that the worker has measured. The others are the owner's word.
  public var measured: Set<Figure> = []
  /// What leases are kept from doing.
  public var limits: LeaseLimits?
  /// Whether pip and uv install the PyTorch that the machine can run.
  public var fitsPackages = false
  /// The processors' instruction set.
  public var architecture: ProcessorArchitecture?
  /// What each GPU is promised to do; nil if the machine is not measured.
  public var speed: MachineSpeed?

  /// A profile of a class that states nothing yet.
  public init(gpuClass: String) { self.gpuClass = gpuClass }

  /// Whether a text is a version that a profile can carry: numbers with dots between them.
  public static func isVersion(_ text: String) -> Bool {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    return text.utf8.count <= maximumVersionBytes && parts.allSatisfy { $0.isDigits && UInt32($0) != nil }
  }

  /// Whether a text is an image name that a profile can carry.
  public static func isImage(_ text: String) -> Bool { imageBytes.contains(text.utf8.count) && text.isPlainName }
}

extension MachineProfile {
  var wire: WireMachineProfile {
    var wire = WireMachineProfile()
    wire.gpuClass = gpuClass
    wire.largestMachineGpus = largestMachineGPUs ?? 0
    wire.millicoresPerGpu = millicoresPerGPU ?? 0
    wire.memoryMibPerGpu = memoryMiBPerGPU ?? 0
    wire.diskMibPerGpu = diskMiBPerGPU ?? 0
    wire.downloadMbps = downloadMbps ?? 0
    wire.uploadMbps = uploadMbps ?? 0
    wire.driver = driver ?? ""
    wire.cuda = cuda ?? ""
    wire.images = images
    wire.measured = measured.bits
    if let limits { wire.limits = limits.wire }
    if let speed { wire.speed = speed.wire }
    wire.fitsPackages = fitsPackages
    wire.architecture = architecture.flatMap(ProcessorArchitecture.allCases.firstIndex).map { UInt32($0 + 1) } ?? 0
    return wire
  }

  init(wire: WireMachineProfile) throws(DocumentError) {
    guard Self.classBytes.contains(wire.gpuClass.utf8.count), wire.gpuClass.isPlainName else {
      throw .field("gpu_class", value: "a text of \(wire.gpuClass.utf8.count) bytes", allowed: "the id of a class")
    }
    guard wire.images.count <= Self.maximumImages, wire.images.allSatisfy(Self.isImage) else {
      throw .field("images", value: "\(wire.images.count) texts", allowed: "at most \(Self.maximumImages) image names")
    }
    gpuClass = wire.gpuClass
    largestMachineGPUs = Self.stated(wire.largestMachineGpus)
    millicoresPerGPU = Self.stated(wire.millicoresPerGpu)
    memoryMiBPerGPU = Self.stated(wire.memoryMibPerGpu)
    diskMiBPerGPU = Self.stated(wire.diskMibPerGpu)
    downloadMbps = Self.stated(wire.downloadMbps)
    uploadMbps = Self.stated(wire.uploadMbps)
    driver = try Self.version(wire.driver, "driver")
    cuda = try Self.version(wire.cuda, "cuda")
    images = wire.images
    measured = Set(bits: wire.measured)
    limits = wire.hasLimits ? LeaseLimits(wire: wire.limits) : nil
    let promised = MachineSpeed(wire: wire.speed)
    speed = promised.isProvable ? promised : nil
    fitsPackages = wire.fitsPackages
    architecture = Self.stated(wire.architecture).map {
      ProcessorArchitecture.allCases.dropFirst(Int($0) - 1).first ?? .other
    }
  }

  static func stated(_ value: UInt32) -> UInt32? { value == 0 ? nil : value }

  private static func version(_ text: String, _ field: String) throws(DocumentError) -> String? {
    if text.isEmpty { return nil }
    guard isVersion(text) else {
      throw .field(field, value: "a text of \(text.utf8.count) bytes", allowed: "numbers with dots between them")
    }
    return text
  }
}

extension Set where Element: CaseIterable {
  /// One bit for each case, the first case lowest.
  var bits: UInt32 { Element.allCases.enumerated().reduce(0) { contains($1.element) ? $0 | 1 << $1.offset : $0 } }

  /// Bits beyond the known cases are skipped, since a later version may have set them.
  init(bits: UInt32) {
    self.init(Element.allCases.enumerated().filter { bits >> $0.offset & 1 == 1 }.map(\.element))
  }
}
