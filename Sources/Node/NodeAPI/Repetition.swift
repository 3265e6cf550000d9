/// What a route does with a request that is repeated under the same `Idempotency-Key`.
public enum Repetition: Sendable {
  /// The request changes nothing, so each repeat gets a fresh answer.
  case harmless
  /// The request sets a state, and can run again if a crash has interrupted it. A repeat of one that was answered
  /// does not run, since it could undo a later change.
  case restartable
  /// Each run has an effect of its own, so the key is on disk before the request starts.
  case atMostOnce
  /// The route's handler stores the key in one transaction with its effect, and answers repeats itself.
  case transactional

  /// What is on disk under a request's key.
  public enum History: Sendable {
    /// Nothing. A refused request leaves its key unused.
    case unused
    /// The request has started, and its outcome is unknown.
    case begun
    /// The request has succeeded.
    case answered
    /// The key came with a different request.
    case otherRequest
  }

  /// What the node does with a request.
  public enum Step: Sendable {
    /// Carry it out.
    case run
    /// Store the key as ``History/begun``, and then carry it out.
    case recordAndRun
    /// Return the stored answer.
    case replay
    /// Say that the first attempt may have taken effect.
    case refuseAsInterrupted
    /// Say that the key is taken.
    case refuseAsReused
  }

  /// Decides on a request while no other one with its key is running.
  public func step(after history: History) -> Step {
    switch history {
    case .unused: self == .atMostOnce ? .recordAndRun : .run
    case .begun: .refuseAsInterrupted
    case .answered: .replay
    case .otherRequest: .refuseAsReused
    }
  }
}
