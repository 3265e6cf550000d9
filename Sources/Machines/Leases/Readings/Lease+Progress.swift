import Market
import Records
import WorkerProtocol

/// What a provider's worker says about a lease's container. The renter cannot verify any of it.
public struct ContainerProgress: Hashable, Sendable {
  /// The download of an image that the container waits for.
  public struct Download: Hashable, Sendable {
    /// The image's name.
    public let image: String
    /// How much has arrived.
    public let receivedBytes: Int64
    /// For how long the download has run.
    public let seconds: Int64

    /// A download with the figures brought into their ranges.
    public init(image: String, receivedBytes: Int64, seconds: Int64) {
      self.image = Field.ascii(image, maximumBytes: Setup.maximumImageBytes)
      self.receivedBytes = ContainerProgress.clamped(receivedBytes)
      self.seconds = ContainerProgress.clamped(seconds)
    }
  }

  /// The download; nil when there is none.
  public let download: Download?
  /// How many programs the kernel has killed for lack of memory since the container started.
  public let outOfMemoryKills: Int64
  /// The container's memory limit; nil when it is not known.
  public let memoryLimitBytes: Int64?
  /// Why the container has the provider's image instead of the renter's; nil if it has the right one.
  public let imageProblem: String?
  /// Whether the container has lost the internet.
  public let isOffline: Bool
  /// What it uses of its disk and memory.
  public let use: ResourceUse?

  /// A report with the figures brought into their ranges.
  public init(
    download: Download? = nil, outOfMemoryKills: Int64 = 0, memoryLimitBytes: Int64? = nil, imageProblem: String? = nil,
    isOffline: Bool = false, use: ResourceUse? = nil
  ) {
    self.use = use?.bounded
    self.isOffline = isOffline
    self.imageProblem = imageProblem.map { Field.ascii($0, maximumBytes: 1024) }
    self.download = download
    self.outOfMemoryKills = Self.clamped(outOfMemoryKills)
    self.memoryLimitBytes = memoryLimitBytes.map(Self.clamped)
  }

  private static func clamped(_ figure: Int64) -> Int64 { max(0, min(figure, 1 << 48)) }
}

/// How long a renter believes, and pays for, a download that its provider reports.
extension Lease {
  /// The time that downloads have taken since the renter last got in or changed the setup.
  struct DownloadClock: Hashable {
    /// When the first one was seen.
    let since: Timestamp
    /// When the number of bytes last changed.
    var advancedAt: Timestamp
  }

  /// How long a download may stand still, in milliseconds. Nothing arrives while a large image is unpacked.
  private static let longestStallMilliseconds: TimeSpan = 1_800_000
  /// How long a download may take, in milliseconds: enough for 20 GB at 8 Mbit/s.
  private static let longestDownloadMilliseconds: TimeSpan = 6 * 3_600_000

  /// Notes what the provider's worker reports; nil when it did not answer.
  mutating func noteProgress(_ progress: ContainerProgress?, now: Timestamp) {
    // The last report stays, so that it still explains the final reading.
    guard own == .renter, !record.hasEnd, now < sale.terms.end else { return }
    if let download = progress?.download {
      var clock = watch.downloadClock ?? DownloadClock(since: now, advancedAt: now)
      if download.receivedBytes != watch.progress?.download?.receivedBytes { clock.advancedAt = now }
      watch.downloadClock = clock
    }
    watch.progress = progress
  }

  /// Whether the container waits for an image.
  var isDownloading: Bool { watch.progress?.download != nil }

  /// Whether the container waits for a download that has stalled or has taken too long.
  func isDownloadOverdue(at time: Timestamp) -> Bool {
    guard isDownloading, let clock = watch.downloadClock else { return false }
    let hasStalled = time - clock.advancedAt > Self.longestStallMilliseconds
    return hasStalled || time - clock.since > Self.longestDownloadMilliseconds
  }
}
