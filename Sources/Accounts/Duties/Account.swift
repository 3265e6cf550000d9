import Leases
import Market
import NodeCrypto
import Settlement

/// The account with one node: its record, and how far the disk and the other node have it.
struct Account: Hashable, Sendable {
  /// The bytes of payments in one message, which leaves room for two conditions and all hashes.
  private static let paymentBytes = 44_000

  var record = AccountRecord()
  /// Whether it is kept. The account with a node that has only asked for conditions is not.
  var isOpen = false
  /// The last record that was given to the disk, and the last one that is on it.
  var written = AccountRecord()
  var kept = AccountRecord()
  var standing = Standing()

  /// What the other node has, by its last message; nil when it has to be asked.
  private var theirs: Summary?
  private var owesAnswer = false
  private(set) var nextQuestion = Timestamp.zero
  private(set) var unanswered = 0
  /// Whether the other node is known to have the same record.
  private(set) var isShared = false

  private struct Summary: Hashable {
    let conditions: [NodeID: Signed<Conditions>]
    let groups: Set<Digest>
  }

  /// Forgets what the other node has: it may have restored a backup, or changed its conditions.
  mutating func askAnew() {
    theirs = nil
    hasNews()
  }

  mutating func hasNews() { (isShared, nextQuestion, unanswered) = (false, .zero, 0) }

  mutating func heard(_ message: AccountMessage) {
    let summary = Summary(conditions: message.record.conditions, groups: message.groups)
    if summary != theirs { hasNews() }
    theirs = summary
    owesAnswer = owesAnswer || message.asks
  }

  /// The message that is due, until the other node is known to have the same.
  mutating func message(_ rules: LeaseRules, now: Timestamp) -> AccountMessage? {
    guard owesAnswer || !isShared && now >= nextQuestion else { return nil }
    let groups = record.groups
    var message = AccountMessage(isOpen: isOpen, groups: Set(groups.map(\.hash)))
    isShared = theirs == Summary(conditions: record.conditions, groups: message.groups)
    message.asks = !isShared && now >= nextQuestion
    guard owesAnswer || message.asks else { return nil }
    owesAnswer = false
    if message.asks {
      nextQuestion = now + min(rules.questionMilliseconds << Int64(unanswered), rules.longestQuestionMilliseconds)
      unanswered = min(unanswered + 1, 16)
    }
    for conditions in record.conditions.values { message.record.insert(conditions) }
    var room = Self.paymentBytes
    for payment in groups.filter({ theirs?.groups.contains($0.hash) == false }).flatMap(\.payments) {
      room -= payment.encoded().count
      guard room >= 0 else { break }
      message.record.insert(payment)
    }
    return message
  }
}
