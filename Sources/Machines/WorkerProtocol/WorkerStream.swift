import Market

/// A service of a lease's container.
public struct WorkerStream: Codable, Hashable, Sendable {
  /// What a worker serves for a lease.
  public enum Service: String, Codable, Hashable, Sendable, CaseIterable {
    /// The container's ssh server.
    case ssh
    /// Takes a ``GPUCheckRequest`` as a line, and answers with a ``GPUCheckDocument`` as a line and the products.
    case check
    /// Answers each line of the speed test with a line.
    case speed
    /// A line that names this start of the container, then what the start command writes, until the container ends.
    case log
    /// A list of ``GPULoadDocument`` as a line. It is also served while the lease's image is being downloaded.
    case load
    /// A ``LeaseProgress`` as a line. It is served at once, whether or not the container runs.
    case progress
    /// A line with `true` if the container has the file ``WorkerStream/doneMarker``, and `false` if not.
    case done
    /// A ``ContainerActivity`` as a line.
    case activity
    /// Erases the files of a lease that is over, and answers with a line with `true`.
    case erase
  }

  /// The name of the file in `/workspace` by which a renter says that its work is done.
  public static let doneMarker = ".p2pnode-done"
  /// The file in `/workspace` that lists the paths to spare when a new lease needs the space, one on each line.
  public static let keepList: String = ".p2pnode-keep"
  /// The port of a lease's ssh server, on its container's loopback address.
  public static let sshPort: UInt16 = 2222

  /// The lease's id in hexadecimal.
  public var lease: WorkerLeaseID
  /// The service.
  public var service: Service
  /// `true` tells the renter's own node that this stream does not count as using the machine.
  @OmittedIfFalse public var isBackground: Bool = false

  public init(lease: WorkerLeaseID, service: Service) {
    self.lease = lease
    self.service = service
  }
}

/// What a renter's node wants to have checked.
public struct GPUCheckRequest: Codable, Hashable, Sendable {
  /// The seed of the capacity check; nil to have the GPUs only named.
  public var seed: UInt64?

  public init(seed: UInt64?) { self.seed = seed }
}

/// What was found inside a lease's container.
public struct GPUCheckDocument: Codable, Hashable, Sendable {
  /// The GPUs that it has.
  public var gpus: [LeasedGPUDocument]

  /// What did not work; nil when everything did.
  public var problem: String?
  /// What else the container has.
  public var resources: ResourcesDocument?
  /// Whether a program was using the GPUs before the check.
  public var isInUse: Bool?

  public init(gpus: [LeasedGPUDocument], problem: String? = nil, isInUse: Bool? = nil) {
    self.gpus = gpus
    self.isInUse = isInUse
    self.problem = problem
  }
}

/// What a renter who waits for a container, or wonders about a killed program, should know.
public struct LeaseProgress: Codable, Hashable, Sendable {
  /// The download that the container waits for; nil when there is none.
  public var download: ImageDownload?
  /// How many programs the kernel has killed for lack of memory since the container started.
  public var outOfMemoryKills: Int64
  /// Why the container has the provider's image instead of the renter's; nil if it has the right one.
  public var imageProblem: String?
  /// `true` while the container has lost the internet.
  @OmittedIfFalse public var isOffline: Bool = false
  /// The container's memory limit; nil while no container runs.
  public var memoryLimitBytes: Int64?
  /// What the worker gave the container. Unlike the result of a check, nothing in the container can influence it. Nil
  /// while no container runs, for an extension, and for a container whose record has none.
  public var allocation: ResourcesDocument?
  /// Nil while no container runs.
  public var use: ResourceUse?

  public init(download: ImageDownload? = nil, outOfMemoryKills: Int64 = 0, memoryLimitBytes: Int64? = nil) {
    self.download = download
    self.outOfMemoryKills = outOfMemoryKills
    self.memoryLimitBytes = memoryLimitBytes
  }
}

/// An image that is being downloaded and unpacked.
public struct ImageDownload: Codable, Hashable, Sendable {
  /// The image's name.
  public var image: String
  /// How much has arrived. Engines do not report an image's size beforehand.
  public var receivedBytes: Int64
  /// For how long the download has run.
  public var seconds: Int64

  public init(image: String, receivedBytes: Int64, seconds: Int64) {
    self.image = image
    self.receivedBytes = receivedBytes
    self.seconds = seconds
  }
}
