/// Keeps track of the work that a job has begun, and of the results that it has yet to read.
struct BackgroundWork: Sendable {
  private var running: [MachineWork.Lane] = []
  private var results: [MachineWork.Lane: WorkResult] = [:]
  private var effects: [JobEffect] = []

  /// Whether a lane has neither work nor an unread result.
  func isIdle(_ lane: MachineWork.Lane) -> Bool { !running.contains(lane) && results[lane] == nil }

  func peek(_ lane: MachineWork.Lane) -> WorkResult? { results[lane] }

  /// Begins the work unless its lane is in use.
  ///
  /// - Returns: its result, once.
  mutating func run(_ work: MachineWork, for job: Job) -> WorkResult? {
    guard isIdle(work.lane) else { return results.removeValue(forKey: work.lane) }
    running.append(work.lane)
    effects.append(.begin(work, job))
    return nil
  }

  mutating func finish(_ lane: MachineWork.Lane, with result: WorkResult) {
    running.removeAll { $0 == lane }
    results[lane] = result
  }

  mutating func cancelAll() { cancel { _ in true } }

  mutating func cancelAllButConnections() { cancel { if case .connection = $0 { false } else { true } } }

  private mutating func cancel(where isAffected: (MachineWork.Lane) -> Bool) {
    effects += running.filter(isAffected).map(JobEffect.cancel)
    running.removeAll(where: isAffected)
    results = results.filter { !isAffected($0.key) }
  }

  mutating func takeEffects() -> [JobEffect] { exchange(&effects, with: []) }
}
