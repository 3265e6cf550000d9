import Jobs
import Market
import NodeCrypto

/// What a renter has inside a lease's container. The files outlive the container, until the worker wipes them.
final class ModelContainer {
  /// A job's task, which needs so much time on a machine that is not paused.
  struct Process {
    var workLeftMs: TimeSpan
    var signalMs: Timestamp
    let stopsAtNotice: Bool
    var phase = TaskPhase.running
  }

  /// By attempt.
  var tasks: [String: Process] = [:]
  var files: Set<Int> = []
  /// The rental whose restore marker it has.
  var restoredRental: TradeID?
  /// Whether it has served an earlier rental.
  var isKept: Bool = false
  private(set) var command: String?
  private(set) var isRunning = false
  private(set) var isPaused = false
  /// When the notice of an interruption arrived.
  private(set) var warnedMs: Timestamp?

  func start(command: String?, isPaused: Bool) {
    self.command = command
    self.isPaused = isPaused
    isRunning = true
  }

  func stop() {
    isRunning = false
    for (attempt, task) in tasks where task.phase == .running { tasks[attempt]?.phase = .lost(.rebooted) }
  }

  func warn(at timeMs: Timestamp) {
    warnedMs = warnedMs ?? timeMs
    for (attempt, task) in tasks where task.phase == .running && task.stopsAtNotice {
      tasks[attempt]?.phase = .interrupted
    }
  }

  func compute(from startMs: Timestamp, to endMs: Timestamp) {
    for (attempt, var task) in tasks where task.phase == .running {
      task.workLeftMs -= max(0, min(endMs, task.signalMs) - startMs)
      if task.signalMs <= endMs { task.phase = .interrupted }
      if task.workLeftMs <= 0 { task.phase = .ended(status: 0) }
      tasks[attempt] = task
    }
  }

  func phase(of attempt: String) -> TaskPhase {
    switch tasks[attempt]?.phase {
    case nil: isRunning ? .new(diskBytes: 1 << 40, hasFiles: false) : .early
    case .lost? where !isRunning: .early
    case let phase?: phase
    }
  }
}
