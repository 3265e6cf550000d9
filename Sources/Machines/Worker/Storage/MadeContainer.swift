import Market
import WorkerProtocol

/// What a lease's container was made of, so that a restarted worker can adopt it or start it again.
struct MadeContainer: Codable, Equatable {
  /// The setup that it was made for.
  var setup: LeaseSetupDocument
  var image: String
  /// What the renter should know about it: that it has another image than the setup, for example.
  var notice: String?
  /// The engine that runs it; nil in older files.
  var engine: EngineKind?
  /// The image's home directory, which shows the same files as `/workspace`. Nil when the image has none, and in older
  /// files, whose containers keep what they have written there.
  var home: String?
  /// The engine's id of the image; nil in older files.
  var imageId: String?
  /// The image's `WORKDIR`; nil if it has none, and in older files.
  var workingDirectory: String?
  /// What it was given at its last start; nil in older files.
  var allocation: ResourcesDocument?
  /// The limits with which it was created; nil in older files, whose containers have none.
  var limits: LeaseLimits?
  /// Tells this start, and so its log, from the other starts of the lease.
  var start = UInt32.random(in: .min ... .max)

  /// Whether the files that it has changed can stay under another setup. An image that did not run is tried again, since
  /// a new variable may be its registry's password.
  func canBeKept(for other: LeaseSetupDocument) -> Bool {
    other.image == setup.image && (notice == nil || !other.restartsContainer(after: setup))
  }
}
