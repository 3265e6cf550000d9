import Leases
import Market
import NodeCrypto

/// Decides which nodes are dialled for a comparison of their accounts.
struct AccountCalls: Sendable {
  /// How often a quiet account is compared, so that a restored node gets it back without knowing whom to ask.
  private static let intervalMilliseconds: TimeSpan = 6 * 3_600_000
  /// How often a resting node calls about an unpaid balance. The calls move around the clock, so that they also reach a
  /// provider that is off at the same hours each day.
  private static let restingIntervalMilliseconds: TimeSpan = 23 * 3_600_000
  /// How long a node is dialled for one comparison.
  private static let callMilliseconds: TimeSpan = 300_000
  /// How many nodes are dialled at a time.
  private static let maximumCalls: Int = 32
  /// After so many calls in vain, the addresses that a resting node knows may be outdated.
  private static let maximumMisses: Int = 7

  private(set) var isResting: Bool = false
  /// The nodes that are being dialled, and until when.
  private var deadlines: [NodeID: Timestamp] = [:]
  /// How many calls in a row each node has missed during this rest.
  private var misses: [NodeID: Int] = [:]

  /// The nodes to dial, ascending.
  var callees: [NodeID] { deadlines.keys.sorted() }

  /// Whether only the market can tell how to reach a node with an unpaid balance.
  var hasLostCreditor: Bool { misses.values.contains { $0 >= Self.maximumMisses } }

  /// Ends the calls. Those that are still due begin again by the new rules.
  mutating func setResting(_ isResting: Bool) {
    self = AccountCalls()
    self.isResting = isResting
  }

  mutating func forget(_ node: NodeID) {
    deadlines[node] = nil
    misses[node] = nil
  }

  /// Begins or ends the call about an account.
  ///
  /// - Parameter isUncompared: whether this node was restored, and has not got the account back since.
  mutating func review(_ account: inout Account, own: NodeID, isUncompared: Bool, now: Timestamp) {
    let node = account.node
    guard let deadline = deadlines[node] else {
      guard isDue(account, isUncompared: isUncompared, now: now), deadlines.count < Self.maximumCalls else { return }
      if account.replica.isShared { account.compareAgain() }
      account.lastCall = now
      deadlines[node] = now + Self.callMilliseconds
      return
    }
    let isShared = account.replica.isShared
    guard isShared || deadline <= now else { return }
    deadlines[node] = nil
    if isShared { account.lastAnsweredCall = now }
    if isResting { misses[node] = isShared ? nil : misses[node, default: 0] + 1 }
    let isUrgent = !isShared && (account.hasWaitingPayment(by: own) || isUncompared)
    account.nextCall = now + (isUrgent ? 1 : Self.intervalMilliseconds)
  }

  private func isDue(_ account: Account, isUncompared: Bool, now: Timestamp) -> Bool {
    guard !account.isStranger, account.isOpen || isUncompared else { return false }
    guard isResting else { return account.nextCall <= now }
    guard account.lastCall + Self.restingIntervalMilliseconds <= now else { return false }
    return account.journal.hasUnpaidBalance || Self.mayLackBill(account, now: now)
  }

  /// Whether a rented lease has ended since the last call that was answered. Its provider may have readings that this
  /// node has never seen.
  private static func mayLackBill(_ account: Account, now: Timestamp) -> Bool {
    let end = account.journal.latestRentalEnd
    return account.lastAnsweredCall < end && (end..<end + LeaseRules().memoryMilliseconds).contains(now)
  }
}

extension Journal {
  /// Whether either owner may still owe the other. What this node has paid ahead does not count.
  var hasUnpaidBalance: Bool {
    let isOwed = agreed.net > 0 && (agreed.sold > 0 || agreed.receivable > 0)
    return isOwed || agreed.net < unconfirmed.bought
  }
}
