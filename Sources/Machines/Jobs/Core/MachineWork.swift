/// What a job does over ssh or with its files. It can take long, so it runs in the background.
package enum MachineWork: Equatable, Sendable {
  package enum Lane: Hashable, Sendable {
    case buckets, look, upload, start, fetch, listStrayFiles, preserveStrayFiles, trimLogs
    case connection(rank: Int)
  }

  /// Refreshes the local copies of the task's buckets.
  case copyBuckets
  /// Holds the connection that the other work shares, with the forwarded ports, for as long as it lasts.
  case connect(rank: Int)
  /// Asks all machines how far the task is, and tells them when it gets SIGTERM.
  case look(signalInSeconds: Int64)
  /// The machines in `fresh` have none of the job's files yet.
  case upload(ranks: [Int], fresh: [Int])
  case start(rank: Int, signalInSeconds: Int64)
  /// Downloads the outputs, and passes on what was written to buckets. The last one follows the task's end.
  case fetch(isLast: Bool)
  /// Downloads what else the running task has written. The last ``fetch(isLast:)`` includes that.
  case fetchNewFiles
  case listStrayFiles
  case preserveStrayFiles
  case trimLogs

  package var lane: Lane {
    switch self {
    case .copyBuckets: .buckets
    case .connect(let rank): .connection(rank: rank)
    case .look: .look
    case .upload: .upload
    case .start: .start
    case .fetch, .fetchNewFiles: .fetch
    case .listStrayFiles: .listStrayFiles
    case .preserveStrayFiles: .preserveStrayFiles
    case .trimLogs: .trimLogs
    }
  }
}

package enum WorkResult: Sendable {
  case done
  /// By rank.
  case snapshots([Result<TaskSnapshot, WorkFailure>])
  case started(TaskStart)
  case strayFiles([String])
  case failed(WorkFailure)

  var strayFiles: [String] { if case .strayFiles(let names) = self { names } else { [] } }
  var failure: WorkFailure? { if case .failed(let failure) = self { failure } else { nil } }
}

package struct WorkFailure: Error, CustomStringConvertible {
  package let description: String
  /// Whether the task, its files or this computer has caused it, so that another machine would not help.
  let isRentersFault: Bool

  package init(_ description: String, isRentersFault: Bool = false) {
    self.description = description
    self.isRentersFault = isRentersFault
  }
}

/// One machine's answer to a look.
package struct TaskSnapshot: Sendable {
  let phase: TaskPhase
  /// What the task has written since the last look.
  package var log: ArraySlice<UInt8> = []
  package var isDiskFull = false
  package var isDraining = false
  package var freeKiB: Int64?

  package init(_ phase: TaskPhase) { self.phase = phase }
}
