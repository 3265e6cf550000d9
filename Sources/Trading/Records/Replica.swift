import Market

/// One node's copy of a record that two nodes keep, and how far the disk and the other node have it.
///
/// The record must merge like a maximum, so that messages may be lost, repeated or reordered. A replica adds the two rules
/// that make this safe:
///
/// 1. A change is on disk before it is sent.
/// 2. A node keeps asking, with exponential backoff, until the other node is known to hold the same record.
///
/// | from | event | to |
/// |---|---|---|
/// | any | ``change(_:)`` | unwritten, not shared |
/// | unwritten | ``takeWrite()`` | being written |
/// | being written | ``didWrite(revision:)`` | durable |
/// | not shared | ``heard(isSame:asks:)`` with the same record | shared |
/// | shared | ``heard(isSame:asks:)`` with another record, ``compareAgain()`` | not shared |
public struct Replica<Record: Sendable>: Sendable {
  /// Why a message is due.
  public enum Turn: Sendable {
    /// The other node may hold something else, and has to answer.
    case question
    /// The other node has asked.
    case answer
  }

  /// What this node knows.
  public private(set) var record: Record
  /// Whether the other node is known to hold the same record.
  public private(set) var isShared = false
  /// How many questions have been sent since the last change.
  public private(set) var questionCount = 0

  private var needsWrite = false
  private var writtenRevision = 0
  private var durableRevision = 0
  private var owesAnswer = false
  private var questionTime = Timestamp.zero

  /// A replica of a record that is on disk.
  public init(_ record: Record) { self.record = record }

  /// Whether everything that this node knows is on disk.
  public var isDurable: Bool { !needsWrite && durableRevision == writtenRevision }

  /// When the other node is asked next; nil while it is known to hold the same.
  public var nextQuestion: Timestamp? { isShared ? nil : questionTime }

  // MARK: Changes

  /// Changes the record. If `body` returns true, the change is written and then sent.
  public mutating func change(_ body: (inout Record) -> Bool) {
    guard body(&record) else { return }
    needsWrite = true
    compareAgain()
  }

  /// Adds something that is already on disk and that reaches the other node by another path.
  public mutating func absorb<Result>(_ body: (inout Record) -> Result) -> Result { body(&record) }

  /// Asks for a write without a message, for what is stored with the record but is private to this node.
  public mutating func setNeedsWrite() { needsWrite = true }

  // MARK: The disk

  /// The revision to write now; nil when nothing has changed.
  public mutating func takeWrite() -> Int? {
    guard needsWrite else { return nil }
    needsWrite = false
    writtenRevision += 1
    return writtenRevision
  }

  /// Notes that a revision is on disk.
  public mutating func didWrite(revision: Int) { durableRevision = max(durableRevision, revision) }

  // MARK: The other node

  /// Notes a message, after its content was merged.
  ///
  /// - Parameters:
  ///   - isSame: whether the message shows that its sender holds what this node now holds.
  ///   - asks: whether the sender wants an answer.
  public mutating func heard(isSame: Bool, asks: Bool) {
    isShared = isSame
    owesAnswer = owesAnswer || asks
  }

  /// Asks the other node at the next opportunity, whatever it was known to hold.
  public mutating func compareAgain() {
    isShared = false
    questionTime = .zero
    questionCount = 0
  }

  /// The message that is due now, if any. The caller has to send it.
  ///
  /// - Parameter mayAsk: false while a question would be pointless; answers are still given.
  public mutating func takeTurn(mayAsk: Bool = true, backoff: Backoff, now: Timestamp) -> Turn? {
    guard isDurable else { return nil }
    let asks = mayAsk && !isShared && now >= questionTime
    guard asks || owesAnswer else { return nil }
    owesAnswer = false
    guard asks else { return .answer }
    questionTime = now + backoff.pause(doubled: questionCount)
    questionCount += 1
    return .question
  }
}

extension Replica: Equatable where Record: Equatable {}
extension Replica: Hashable where Record: Hashable {}
