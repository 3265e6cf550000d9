/// A line that a renter's node sends to the service `speed`.
public enum SpeedRequest: Codable, Hashable, Sendable {
  /// Compile the kernels and allocate the memory, which is not timed.
  case prepare(work: SpeedWork, onlyIfIdle: Bool)
  /// Answer at once.
  case ping
  /// Run a phase on all GPUs at once, each with its own challenge.
  case run(phase: SpeedWork.Phase, challenges: [SpeedChallenge])
  /// Free the memory, and then write, sync and read a file.
  case disk(megabytes: Int64)
}

/// The results of some secret items of a phase. A GPU has to say which items they are, and it can find that out only by
/// computing all items. These are the "ringers" of Golle and Mironov, Uncheatable Distributed Computations (2001).
public struct SpeedChallenge: Codable, Hashable, Sendable {
  /// The size of the table in which a GPU looks up each result.
  public static let slots: Int = 256

  /// The seed of the phase.
  public let seed: UInt64
  /// The results to find, each in a different slot.
  public var targets: [UInt64] = []

  /// A challenge without targets.
  public init(seed: UInt64) { self.seed = seed }

  /// Where a result belongs in the table.
  public static func slot(of result: UInt64) -> Int { Int(result % UInt64(slots)) }
}

/// The answer to a ``SpeedRequest``.
public enum SpeedAnswer: Codable, Hashable, Sendable {
  case done
  /// For each GPU, the item of each target; and NVML's bits for any throttling.
  case found(items: [[UInt64]], throttling: UInt32)
  /// A program is using the GPUs.
  case busy
  case failed(reason: String)
}
