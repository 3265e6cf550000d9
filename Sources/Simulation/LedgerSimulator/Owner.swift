import Accounts
import Leases
import Market
import NodeCore
import NodeCrypto
import Settlement

/// The owner of a node, with its keys, its disk and, while it runs, its ledger.
final class Owner {
  /// How a node with a fresh key tries to get or block GPUs without paying.
  enum Cheat {
    /// It uses its leases and signs for them.
    case neverPays
    /// It disappears once it has a shell.
    case vanishes
    /// It buys, and never comes.
    case staysAway
    /// It lets its start command run, and never checks the machine.
    case skipsCheck
    /// It books hours next week.
    case booksAhead
    case givesBack, reportsFalsely, backdatesEnd, postdatesEnd
    /// It makes a deposit, pays nothing from it, and withdraws it.
    case signsNoVouchers
    /// It gives notice for its whole deposit while its lease runs.
    case withdrawsInLease
    /// It presents another renter's vouchers as its own.
    case replaysVouchers
    /// It resells its hours to another of its keys, which never pays.
    case resellsToItself

    static let onCredit: [Cheat] = [
      .neverPays, .vanishes, .staysAway, .skipsCheck, .booksAhead, .givesBack, .reportsFalsely, .backdatesEnd,
      .postdatesEnd,
    ]
    static let withDeposit: [Cheat] = [.signsNoVouchers, .withdrawsInLease]
  }

  struct RowKey: Hashable {
    let kind: StoredRow.Kind
    let key: [UInt8]
  }

  let number: Int
  /// Nil for an honest owner.
  let cheat: Cheat?
  let policy: MoneyPolicy
  var identity: Identity
  var formerKeys: [NodeID] = []

  /// Nil while the node is down.
  var core: LedgerCore?
  /// Counts the starts; what is under way for an earlier one is lost.
  var life = 0
  var disk: [RowKey: StoredRow] = [:]
  var diskBusyUntil = Timestamp.zero
  var backup: [RowKey: StoredRow] = [:]
  /// The trades before this moment are no longer in its feed.
  var feedStart = Timestamp.zero
  var timer: Timestamp?
  /// The numbers of the owners with whom it is connected.
  var links: Set<Int> = []
  var limits = CreditLimits()
  var purse = Purse()
  /// When the node has stopped.
  var stopTimes: [Timestamp] = []

  init(number: Int, identity: Identity, policy: MoneyPolicy, cheat: Cheat? = nil) {
    self.number = number
    self.identity = identity
    self.policy = policy
    self.cheat = cheat
  }

  var key: NodeID { identity.nodeID }

  /// The rows on disk, in the order in which a store returns them.
  var rows: [StoredRow] {
    disk.values.sorted { left, right in
      left.kind == right.kind ? left.key.lexicographicallyPrecedes(right.key) : left.kind.rawValue < right.kind.rawValue
    }
  }
}

/// A trade, and what really became of it.
final class Deal {
  let sale: Sale
  let receipt: Receipt
  let renter: Owner
  let soldAt: Timestamp

  /// The GPUs of its container while there is one.
  var gpus: [LeasedGPU]?
  /// When its container started and stopped.
  var ranSince: Timestamp?
  var ranUntil: Timestamp?
  /// The times in which the container was not frozen; the last one may still be open.
  var activeSpans: [(since: Timestamp, until: Timestamp?)] = []
  /// When the provider put its hours back on sale.
  var releasedAt: Timestamp?
  /// Whether its renter ended it although the machine worked.
  var isGivenBack = false
  /// Whether its renter has tried to resell or pledge hours of it.
  var isEncumbered = false
  /// Of a resale: the lease whose hours it has.
  var parent: Deal?
  /// When the worker stops its container by itself.
  var stopsAt = Timestamp.zero
  /// The containers that it has had.
  var runs: [GPUBlock] = []
  /// The times in which its renter tried to get in and could not.
  var lockouts: [Period] = []

  init(_ sale: Sale, receipt: Receipt, renter: Owner, soldAt: Timestamp) {
    self.sale = sale
    self.receipt = receipt
    self.renter = renter
    self.soldAt = soldAt
  }

  /// The seconds between two moments in which its container could compute.
  func activeSeconds(from start: Timestamp, to end: Timestamp) -> Int64 {
    activeSpans.reduce(0) { $0 + max(0, min($1.until ?? end, end) - max($1.since, start)) / 1000 }
  }

  /// What its GPUs cost for some seconds, in micro-units.
  func micros(seconds: Int64) -> Int64 { sale.terms.price.micros * Int64(sale.terms.gpus) * seconds / 3600 }
}
