import Market
import NodeCore
import WorkerProtocol

/// Decides from the worker's reports whether the machine sells.
///
/// | state | report of ready | trial, or no connection | broken, drained, or the node is refused |
/// |---|---|---|---|
/// | selling | selling | interrupted | down |
/// | interrupted | selling | down once the grace period is over | down |
/// | down | selling | down | down |
///
/// A node starts as interrupted.
package struct MachineHealth: Equatable, Sendable {
  /// Why the machine does not sell.
  package enum Problem: Equatable, Sendable {
    case unreachable(cause: String)
    /// The worker answers, but does not accept this node.
    case refused(reason: String)
    case testing
    case broken(cause: String, fix: String)
    case drained(reason: String)
    case noGPUs
  }

  private enum State: Equatable {
    case selling
    case interrupted(Problem, since: Timestamp)
    case down(Problem)
  }

  /// How long offers stay in the book without a working machine, so that restarting the worker does not replace them.
  static let graceMilliseconds: TimeSpan = 15_000

  private let socket: String
  private var state: State
  /// Whether the worker is connected, and its trial lease has no result yet.
  private var isTesting = false

  package init(socket: String, now: Timestamp) {
    self.socket = socket
    state = .interrupted(.unreachable(cause: "it has not answered yet"), since: now)
  }

  package mutating func handle(_ report: MachineReport, now: Timestamp) {
    isTesting = report.status.condition == .testing
    switch report.status.condition {
    case .testing: interrupt(.testing, now: now)
    case .broken(let cause, let fix): state = .down(.broken(cause: cause, fix: fix))
    case .drained(let reason): state = .down(.drained(reason: reason))
    case .ready: state = report.gpus.isEmpty ? .down(.noGPUs) : .selling
    }
  }

  /// The connection to the worker has ended, or could not be opened.
  package mutating func disconnected(_ problem: Problem, now: Timestamp) {
    isTesting = false
    if case .refused = problem {
      state = .down(problem)
    } else {
      interrupt(problem, now: now)
    }
  }

  /// Ends the grace period when it is over.
  package mutating func advance(to now: Timestamp) {
    guard case .interrupted(let problem, let since) = state, now - since >= Self.graceMilliseconds else { return }
    state = .down(problem)
  }

  private mutating func interrupt(_ problem: Problem, now: Timestamp) {
    switch state {
    case .selling: state = .interrupted(problem, since: now)
    case .interrupted(_, let since): state = .interrupted(problem, since: since)
    // A repeated trial tells nothing new until it has a result.
    case .down(.broken) where problem == .testing: break
    case .down: state = .down(problem)
    }
  }

  /// Why the machine is out of service; nil while it sells or is only interrupted.
  package var outage: Problem? {
    guard case .down(let problem) = state else { return nil }
    return problem
  }

  /// Whether the machine may be about to sell, so that a new offer is worth holding for a moment.
  package var isUndecided: Bool {
    guard case .interrupted = state else { return isTesting }
    return true
  }

  package var availability: MachineAvailability.State {
    switch state {
    case .selling: .selling
    case .interrupted(let problem, _): .interrupted(reason: explanation(of: problem))
    case .down(let problem): .down(reason: explanation(of: problem))
    }
  }

  /// The cause of a problem and its fix, to follow a colon.
  package func explanation(of problem: Problem) -> String {
    switch problem {
    case .unreachable(let cause):
      "the worker at \(socket) is unreachable (\(cause)). Start it, or check its log and the socket's permissions."
    case .refused(let reason): "the worker at \(socket) rejected this node: \(reason.asSentence)"
    case .testing:
      "the worker is running its trial lease, which may have to download an image. Its log shows the progress."
    case .broken(let cause, let fix): "the worker's trial lease failed: \(cause.asSentence) Fix: \(fix)"
    case .drained(let reason):
      "the machine is drained: \(reason.asSentence) To sell again, run `p2pnode worker --resume`."
    case .noGPUs: "the worker reports no GPUs. `p2pnode worker --check` lists what it finds."
    }
  }
}

extension String {
  /// The text with a full stop at its end.
  package var asSentence: String { hasSuffix(".") ? self : self + "." }
}
