import Leases
import Market
import NodeCrypto
import Settlement

/// A node's accounts as a value: events go in with the time, effects come out.
///
/// The rules are those of `LeaseCore`: a payment is on disk before it is sent or counted, and two nodes compare their
/// records until they are the same.
public struct AccountCore: Sendable {
  /// The most accounts that are kept for nodes with which nothing was traded or paid, and the most that are not kept.
  static let mostStrangers = 1000
  /// The most payments of one author that wait for the other's signature.
  static let mostClaims = 16
  /// The most payments between two keys.
  static let mostPayments = 10_000
  /// After so many questions a node is no longer dialled, unless a payment waits for it.
  private static let mostCalls = 6

  let identity: Identity
  let network: NetworkID
  /// The market's currency.
  public let currency: String
  /// What the owner has decided.
  public private(set) var policy = MoneyPolicy()
  /// What the documents on disk add up to.
  public private(set) var ledger: Ledger
  var accounts: [NodeID: Account] = [:]
  private var traders: Set<NodeID> = []
  /// The highest number that an account has got.
  private var lastNumber: Int64 = 0

  /// A node with what it has kept, also under its former keys.
  public init(
    identity: Identity, formerKeys: [NodeID] = [], network: NetworkID, currency: String, records: [AccountRecord] = [],
    charges: [Charge] = []
  ) {
    self.identity = identity
    self.network = network
    self.currency = currency
    ledger = Ledger(ownKeys: [identity.nodeID] + formerKeys)
    for record in records {
      for payment in record.payments.values { ledger.enter(payment) }
      for key in ledger.ownKeys { lastNumber = max(lastNumber, record.conditions[key]?.statement.number ?? 0) }
      guard let other = record.conditions[own]?.statement.reader else { continue }
      var account = Account()
      (account.record, account.written, account.kept, account.isOpen) = (record, record, record, true)
      accounts[other] = account
    }
    for charge in charges { traders.insert(ledger.enter(charge)) }
    for node in ledger.pages.keys { open(node) }
  }

  var own: NodeID { identity.nodeID }

  /// Handles one event and appends the effects.
  ///
  /// Complexity: O(documents with the node); of a policy O(all documents).
  public mutating func handle(_ event: AccountEvent, now: Timestamp, into effects: inout [AccountEffect]) {
    for node in take(event, now: now, into: &effects) { proceed(node, now: now, into: &effects) }
  }

  /// - Returns: the nodes whose accounts have to be looked at.
  private mutating func take(_ event: AccountEvent, now: Timestamp, into effects: inout [AccountEffect]) -> [NodeID] {
    switch event {
    case .policy(let new):
      policy = new
      return accounts.keys.sorted()
    case .traded(let node):
      traders.insert(node)
      return []
    case .charged(let charge):
      let node = ledger.enter(charge)
      traders.insert(node)
      open(node)
      return [node]
    case .asked(let node, let opens):
      if opens { open(node) }
      accounts[node, default: Account()].askAnew()
      return [node]
    case .kept(let record, let node):
      for (key, payment) in record.payments where accounts[node]?.kept.payments[key] != payment {
        ledger.enter(payment)
      }
      accounts[node]?.kept = record
      return [node]
    case .received(let message, let node):
      do { try receive(message, from: node) } catch { effects.append(.refuse(node, error)) }
      return [node]
    case .met(let node):
      accounts[node]?.askAnew()
      return [node]
    case .handedOver(let old, let new):
      ledger.handOver(from: old, to: new)
      if traders.contains(old) { traders.insert(new) }
      open(new)
      return [new]
    case .timer: return accounts.filter { !$1.isShared && $1.nextQuestion <= now }.keys.sorted()
    }
  }

  /// What a node has stated to this one.
  public func conditions(of node: NodeID) -> Conditions? { accounts[node]?.record.conditions[node]?.statement }

  /// How much a node may owe this one, in micro-units.
  public func limit(of node: NodeID) -> Int64 { policy.limit(of: node, ledger[node].agreed) }

  /// Whether a node has the same record, by an answer since it was last asked.
  public func isShared(with node: NodeID) -> Bool { accounts[node]?.isShared == true }

  /// The nodes to dial because they may lack a payment, ascending.
  public var uninformed: [NodeID] {
    accounts.filter { node, account in
      guard !account.isShared, !account.record.payments.isEmpty, ledger.presentKey(of: node) == node else {
        return false
      }
      return account.unanswered < Self.mostCalls || claims(of: own, in: account) > 0
    }.keys.sorted()
  }

  mutating func open(_ node: NodeID) { accounts[node, default: Account()].isOpen = true }

  func claims(of author: NodeID, in account: Account) -> Int {
    account.record.payments.values.count { $0.state == .claimed && $0.author == author }
  }

  // MARK: Messages

  private mutating func receive(_ message: AccountMessage, from node: NodeID) throws(DocumentError) {
    var account = accounts[node] ?? Account()
    for signed in message.record.conditions.values.sorted(by: { $0.signer < $1.signer })
    where signed != account.record.conditions[signed.signer] {
      try checkParties(signed.signer, signed.statement.reader, sender: node)
      try check(signed.signature, of: signed.signer, over: signed.bytes, .conditions, network)
      account.record.insert(signed)
    }
    if message.isOpen, !account.isOpen {
      let strangers = accounts.count { $1.isOpen && !traders.contains($0) && ledger[$0].agreed.received == 0 }
      account.isOpen = traders.contains(node) || strangers < Self.mostStrangers
    }
    for signed in message.record.sortedPayments where account.isOpen { try receive(signed, from: node, into: &account) }
    account.heard(message)
    // Anybody can ask under ever new keys.
    if accounts[node] == nil, accounts.count(where: { !$1.isOpen }) >= Self.mostStrangers {
      accounts = accounts.filter { $1.isOpen }
    }
    accounts[node] = account
  }

  private func receive(_ signed: SignedPayment, from node: NodeID, into account: inout Account) throws(DocumentError) {
    let payment = signed.payment
    let known = account.record.payments[payment.key]
    guard known.map({ $0 < signed }) ?? true else { return }
    try checkParties(payment.payer, payment.payee, sender: node)
    guard payment.currency == currency else { throw .field("currency", value: payment.currency, allowed: currency) }
    let isClaim = signed.state == .claimed && signed.author == node
    if isClaim, known == nil {
      guard claims(of: node, in: account) < Self.mostClaims, account.record.payments.count < Self.mostPayments else {
        return
      }
    }
    // A correction is in this node's favour. It is not signed in the place of a payment, nor for a stranger.
    let isSigned = isClaim && payment.kind == .correction
    if isSigned, known != nil || !traders.contains(node) { return }
    try signed.verify(network: network)
    account.record.insert(isSigned ? signed.countersigned(by: identity, network: network) : signed)
  }

  private func checkParties(_ one: NodeID, _ other: NodeID, sender: NodeID) throws(DocumentError) {
    guard Set([one, other]) == [own, sender] else { throw .stranger(sender, allowed: one == own ? other : one) }
  }

  // MARK: What follows

  mutating func proceed(_ node: NodeID, now: Timestamp, into effects: inout [AccountEffect]) {
    guard var account = accounts[node] else { return }
    stateConditions(to: node, in: &account, now: now)
    if account.record != account.written {
      account.written = account.record
      account.hasNews()
      if account.isOpen {
        effects.append(.keep(AccountMessage(record: account.record), with: node))
      } else {
        account.kept = account.record
      }
    }
    if account.kept == account.record, let message = account.message(policy.rules, now: now) {
      effects.append(.send(message, to: node))
    }
    let standing = standing(of: node, now: now)
    if account.isOpen, standing != account.standing {
      account.standing = standing
      effects.append(.standing(standing, of: node))
    }
    accounts[node] = account
  }

  /// Signs new conditions where the last ones no longer hold.
  private mutating func stateConditions(to node: NodeID, in account: inout Account, now: Timestamp) {
    let last = account.record.conditions[own]?.statement
    // A number that comes back from the other node after a restored backup may be somebody else's by now.
    var number = account.written.conditions[own]?.statement.number ?? 0
    if number == 0, account.isOpen, lastNumber < Conditions.numbers.upperBound {
      lastNumber += 1
      number = lastNumber
    }
    var conditions = Conditions(
      reader: node, time: last?.time ?? .zero, limitMicros: limit(of: node),
      pauseAfterMilliseconds: policy.rules.pauseAfterMilliseconds,
      endAfterMilliseconds: policy.rules.endAfterMilliseconds,
      number: number, ways: policy.ways, business: policy.business)
    guard conditions != last else { return }
    conditions.time = max(now, conditions.time + 1)
    account.record.insert(conditions.signed(by: identity, network: network))
  }

  /// What follows for leases and orders from what is open with a node.
  public func standing(of node: NodeID, now: Timestamp) -> Standing {
    let page = ledger[node]
    let (given, limit) = (page.creditGiven, limit(of: node))
    let coming = page.sold.values.sum { $0.micros(from: now, to: now + policy.rules.pauseAfterMilliseconds) }
    // Nodes that owe nothing trade even where the limit is 0: the buyer pays ahead during the notice.
    return Standing(
      credit: given >= limit ? .usedUp : given + coming > limit ? .low : .enough, sells: given < max(1, limit),
      buys: page.creditTaken < max(1, conditions(of: node)?.limitMicros ?? .max))
  }
}
