import Market
import Synchronization

/// Checks whether the node is alive: whether its writer responds in time.
final class WriterProbe: Sendable {
  /// How long a node's writer may take, in milliseconds. Its longest task is restoring from the store, which is rare.
  static let standardBound = 5000

  /// How long the writer may take, in milliseconds.
  let boundMilliseconds: Int
  private let ask: @Sendable (@escaping @Sendable () -> Void) -> Void
  /// When the writer was asked; nil after its answer.
  private let askedAt = Mutex<ContinuousClock.Instant?>(nil)
  private let answers = ChangeSignal()

  /// - Parameter ask: makes the writer call its argument.
  init(
    boundMilliseconds: Int = standardBound, ask: @escaping @Sendable (@escaping @Sendable () -> Void) -> Void
  ) {
    self.boundMilliseconds = boundMilliseconds
    self.ask = ask
  }

  /// The message about a writer that does not respond.
  var complaint: String {
    "the writer has not responded for \(DurationText.format(TimeSpan(boundMilliseconds)))"
  }

  /// Whether the writer responds. Simultaneous calls share one question to the writer.
  func responds() async -> Bool {
    let now = ContinuousClock.now
    let earlier = askedAt.withLock { exchange(&$0, with: $0 ?? now) }
    if earlier == nil { ask { self.answered() } }
    let question = earlier ?? now
    let bound = Duration.milliseconds(boundMilliseconds)
    guard now - question <= bound else { return false }
    func isAnswered() -> Bool { askedAt.withLock { $0 != question } }
    await answers.waitUntil(atMost: bound) { isAnswered() }
    return isAnswered()
  }

  private func answered() {
    askedAt.withLock { $0 = nil }
    answers.signal()
  }
}
