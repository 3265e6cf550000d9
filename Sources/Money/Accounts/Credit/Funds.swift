import Lightning
import NodeCrypto
import Payments

/// What the credit rules need to know of an account, in micro-units.
struct Funds: Sendable {
  /// The other owner's keys.
  var keys: Set<NodeID>
  /// What it owes, with open claims; negative when it has paid ahead.
  var debt: Int128 = 0
  /// The unspent part of its deposits. It covers leases, but the owner can still withdraw it.
  var deposit: Int128 = 0
  /// Whether it has ever used a payment channel.
  var hasChannel = false
  /// Whether it has paid ahead by Lightning.
  var hasPrepaid = false
  /// Whether it tops its funds up for all of its leases together.
  var topsUp = false
  /// What it has paid, less refunds.
  var paid: Int128 = 0
  /// The part of that which went to leases.
  var paidForLeases: Int128 = 0
  /// Whether one of its leases is paused until it pays.
  var isPaused = false
  /// Whether this node has credit left with it.
  var mayBuy = true

  init(keys: Set<NodeID>) { self.keys = keys }

  init(_ journal: Journal, keys: Set<NodeID>, depositMicros: Int64, mayBuy: Bool) {
    self.keys = keys
    self.mayBuy = mayBuy
    deposit = Int128(depositMicros)
    hasChannel = !journal.channels.channels.isEmpty
    isPaused = journal.creditPauses.sold > 0
    debt = Int128(journal.creditGiven)
    paid = Int128(max(0, journal.theirs.sent - journal.ours.sent))
    paidForLeases = min(paid, Int128(journal.agreed.sold))
  }

  /// Counts a refund as soon as it may have left the wallet, or a renter could keep its cover by not signing for it.
  /// This node's own prepayment is no debt of the other: two nodes that rent from each other would never have cover.
  mutating func countLightning(in account: Account, hasWallet: Bool) {
    let refunded = account.unconfirmedMicros(for: .refund)
    let sent = refunded + account.unconfirmedMicros(for: .payment)
    debt += Int128(sent - account.ownPrepaymentMicros)
    paid = max(0, paid - Int128(sent))
    paidForLeases = min(paid, paidForLeases)
    hasPrepaid = debt < 0 && account.journal.lightning.rentReceivedMicros > refunded
    topsUp = hasPrepaid || (hasWallet && account.lightning.heard?.terms?.canPay == true)
  }

  /// Leaves out the money that this node only passes on. A renter could get it back under another key, so it earns no credit.
  mutating func discount(passedOnMicros resold: Int64, in journal: Journal) {
    let agreed = journal.agreed
    paid = max(0, paid - Int128(resold) - Int128(agreed.receivable))
    paidForLeases = min(paid, Int128(max(0, agreed.sold - resold)))
  }
}

/// What a node may owe this one and buy from it.
public struct CreditStatus: Hashable, Sendable {
  /// How much it may owe, in micro-units.
  public let limitMicros: Int64
  /// What it may buy.
  public let admission: SalesTerms.Admission
  /// Whether this node makes new sales to it.
  public let sells: Bool
  /// Whether this node makes new purchases from it.
  public let buys: Bool
}
