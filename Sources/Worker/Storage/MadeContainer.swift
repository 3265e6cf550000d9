import NodeAPI
import WorkerProtocol

/// What a lease's container was made of, by which a worker that was started anew knows it.
struct MadeContainer: Codable, Equatable {
  /// The setup that it was made for.
  var setup: LeaseSetupDocument
  /// The image that it has.
  var image: String
  /// What the renter should know of it: that it has another image than the setup, for example.
  var notice: String?
  /// Tells this start, and so its log, from the others of the lease.
  var start = UInt32.random(in: .min ... .max)
}
