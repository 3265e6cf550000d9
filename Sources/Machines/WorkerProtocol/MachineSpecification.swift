import Market

/// What a container has besides its GPUs. A figure is nil when it is unknown.
public struct ResourcesDocument: Codable, Hashable, Sendable {
  /// Processor time, in thousandths of a logical processor.
  public var milliCpus: Int64?
  /// The memory limit.
  public var memoryBytes: Int64?
  /// The size of the disk, however full it is.
  public var diskBytes: Int64?
  /// The version of the GPUs' driver.
  public var driver: String?
  /// The newest CUDA version that the driver supports, such as `12.8`.
  public var cuda: String?

  /// Resources with the figures that are known.
  public init(
    milliCpus: Int64? = nil, memoryBytes: Int64? = nil, diskBytes: Int64? = nil, driver: String? = nil,
    cuda: String? = nil
  ) {
    self.milliCpus = milliCpus
    self.memoryBytes = memoryBytes
    self.diskBytes = diskBytes
    self.driver = driver
    self.cuda = cuda
  }
}

/// What a machine can promise to every lease. The node publishes it in its profile.
public struct MachineSpecification: Codable, Hashable, Sendable {
  /// The minimum that a lease gets for each of its GPUs.
  public var perGpu: ResourcesDocument
  /// The largest disk for each GPU that still fits, using the space for images too. An earlier promise up to this size
  /// can be kept.
  public var maximumDiskBytes: Int64
  /// The provider's own images that are on the machine.
  public var images: [String]
  /// What leases are kept from doing; nil if the worker does not say.
  public var limits: LeaseLimits?
  /// `true` if pip and uv install the PyTorch that the machine can run.
  public var fitsPackages: Bool?
  /// The processors' instruction set.
  public var architecture: ProcessorArchitecture?
  /// `true` if the worker serves ``WorkerStream/Service/activity``.
  @OmittedIfFalse public var reportsActivity: Bool = false
  /// `true` if the worker gives a ``KeptDisk`` to a later lease.
  @OmittedIfFalse public var keepsDisks: Bool = false
  /// The speed at which it has downloaded images, in Mbit/s; nil before the first large one.
  public var downloadMbps: UInt32?
  /// What each measured GPU can promise, by its id.
  public var speeds: [String: MachineSpeed]?

  public init(perGpu: ResourcesDocument, maximumDiskBytes: Int64, images: [String] = []) {
    self.perGpu = perGpu
    self.maximumDiskBytes = maximumDiskBytes
    reportsActivity = true
    self.images = images
  }
}
