import Leases
import Market
import NodeCrypto
import Payments
import Records
import Settlement

/// What the owner asks of the accounts.
extension AccountCore {
  /// The owners with whom there is something to show: a trade, a payment, a deposit, or a doubt.
  public var counterparties: [NodeID] {
    accounts.values.filter { account in
      let journal = account.journal
      return !journal.charges.isEmpty || !journal.payments.isEmpty || account.record.receiptCount > 0
        || !journal.claimPostings.isEmpty || (!account.isStranger && doubt(about: account) != nil)
    }.map(\.node).sorted()
  }

  /// Every key for which there is an account, and the keys that the policy names, ascending.
  public var watchedKeys: [NodeID] {
    let named = policy.known.union(policy.allowed).union(policy.blocked).map(presentKey(of:))
    return Set(accounts.keys).union(named).sorted()
  }

  /// The journal of the account with an owner, under any of its keys.
  public func journal(of node: NodeID) -> Journal {
    accounts[presentKey(of: node)]?.journal ?? Journal(ownKeys: ownKeys, other: node)
  }

  /// Changes with each entry that is posted, so that a sum over the journals can be kept until then.
  public var journalVersion: Int { accounts.values.reduce(0) { $0 + $1.journal.version } }

  /// What the accounts know of a trade.
  public func charge(of trade: TradeID, between provider: NodeID, and buyer: NodeID) -> Charge? {
    counterparty(of: (provider, buyer)).flatMap { accounts[$0]?.journal.charges[trade] }
  }

  /// The same for a sale.
  public func charge(of sale: Sale) -> Charge? {
    charge(of: sale.trade, between: sale.terms.provider, and: sale.terms.buyer)
  }

  /// The trades with all owners, in any order.
  public var charges: [Charge] { accounts.values.flatMap(\.journal.charges.values) }

  /// The trades whose ids are in a range. It does not copy the charges outside that range.
  public func charges(in range: ClosedRange<TradeID>) -> [Charge] {
    journals.flatMap { journal in journal.charges.keys.filter(range.contains).compactMap { journal.charges[$0] } }
  }

  /// The journals of all accounts, in any order.
  public var journals: [Journal] { accounts.values.map(\.journal) }

  /// What a node has stated to this one.
  public func conditions(of node: NodeID) -> Conditions? { accounts[presentKey(of: node)]?.theirConditions }

  /// What a node may owe this one and buy from it.
  public func creditStatus(of node: NodeID) -> CreditStatus { credit.status(of: presentKey(of: node)) }

  /// What strangers have cost this node, and may.
  public var strangerBudget: (spentMicros: Int64, limitMicros: Int64) { (credit.spentMicros, policy.strangersMicros) }

  /// When the node was last restored; nil if it never was.
  public var restoreTime: Timestamp? { restore?.time }

  /// Whether the node has a wallet or an open account.
  public var hasAnythingToLose: Bool { !wallets.reports.isEmpty || accounts.values.contains(where: \.isOpen) }

  /// Whether a node has the same record, by an answer since it was last asked.
  public func isShared(with node: NodeID) -> Bool { accounts[node]?.replica.isShared == true }

  /// One refused entry of each account that has any, by the other owner. Those of strangers are left out.
  public var refusedEntries: [NodeID: RefusedEntry] {
    accounts.filter { $1.comparison.refusedEntry != nil && !$1.isStranger }.compactMapValues(\.comparison.refusedEntry)
  }

  /// The payments that wait for a second signature, the oldest first.
  public var waitingPayments: [Payment] {
    let answerable = accounts.values.flatMap { account in
      account.record.waitingPayments.values.filter { [own, account.node].contains($0.answerer) }
    }
    return answerable.sorted { ($0.time, $0.key) < ($1.time, $1.key) }
  }

  /// The other owner of a payment.
  public func counterparty(of payment: Payment) -> NodeID? { counterparty(of: (payment.payer, payment.payee)) }
}
