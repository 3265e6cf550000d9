import Gossip
import Market
import NodeCore
import NodeCrypto
import Settlement
import Wire

/// Checks the rules that must hold at every step. It judges by the published entries alone and does not trust any
/// node's own view of them.
final class Inspector: Observer {
  private(set) var violations: [Violation] = []
  /// The market according to the published entries.
  var market: MarketModel
  private unowned let network: VirtualNetwork
  /// Each node's own entry that is not durable yet, by the node's index.
  private var undurable: [Int: SignedEntry] = [:]
  /// Entries written by honest cores, whose signatures need no check here.
  private var honestNumbers: Set<EntryNumber> = []
  /// Entries that have been published and checked.
  private var checked: Set<EntryNumber> = []
  /// The entries applied to ``market``, in order.
  private var publications: [EntryNumber] = []
  private var timeOf: [EntryID: Timestamp] = [:]
  /// The published entries of honest authors, by sequence.
  private var published: [NodeID: [UInt64: EntryID]] = [:]
  /// The last applied sequence of each honest author, and later entries that were seen early. Gaps occur when an entry
  /// became durable in a crash: it is only seen when its author sends it.
  private var applied: [NodeID: UInt64] = [:]
  private var ahead: [NodeID: [UInt64: SignedEntry]] = [:]

  init(network: VirtualNetwork) {
    self.network = network
    market = MarketModel(genesis: network.genesis)
  }

  /// Marks a node as honest. Has to be called before the node starts.
  func trust(_ node: NodeID) { market.honest.insert(node) }

  func report(_ rule: Violation.Rule, _ details: @autoclosure () -> String) {
    guard violations.count < 20 else { return }
    let violation = Violation(rule: rule, details: "\(details()), at \(network.elapsed) ms")
    network.tell("VIOLATION \(violation)")
    violations.append(violation)
  }

  // MARK: Steps

  func sends(_ message: [UInt8], from node: VirtualNode, over link: ConnectionID) {
    guard let entry = undurable[node.index] else { return }
    if message.contains(entry.id) || message.contains(entry.signature) {
      report(.sentBeforeDurable, "entry \(entry.sequence) of node \(node.index)")
    }
  }

  func persists(_ entry: SignedEntry, number: Int32, at node: VirtualNode) {
    guard node.isHonest else { return }
    if entry.author == node.nodeID, !checked.contains(number) {
      honestNumbers.insert(number)
      undurable[node.index] = entry
      if node.ask({ $0.restState }) != .awake { report(.wroteAtRest, "entry \(entry.sequence) of node \(node.index)") }
      checkChain(entry)
      return
    }
    let limit = node.time + network.genesis.limits.skewMilliseconds
    if entry.author != node.nodeID, entry.time > limit {
      report(.badEntryTaken, "\(entry.author.short(6)):\(entry.sequence) is \(entry.time - limit) ms too early")
    }
    publish(entry, number, at: node)
  }

  func isDurable(_ sequence: UInt64, at node: VirtualNode) {
    guard node.isHonest, let entry = undurable[node.index], entry.sequence == sequence else { return }
    undurable[node.index] = nil
    publish(entry, network.pool.number(of: entry), at: node)
  }

  /// An entry that was not durable when its node died never existed.
  func died(_ node: VirtualNode) { undurable[node.index] = nil }

  func disconnects(_ cause: DisconnectCause, from participant: any Participant, at node: VirtualNode) {
    guard node.isHonest, market.honest.contains(participant.nodeID) else { return }
    switch cause {
    case .misbehaved, .banned: report(.honestAccused, "\(node.index) says of \(participant.index): \(cause)")
    default: break
    }
  }

  // MARK: Entries

  /// Handles an entry that has become public: it is durable at its author, or on another node's disk.
  private func publish(_ entry: SignedEntry, _ number: EntryNumber, at node: VirtualNode) {
    guard checked.insert(number).inserted else { return }
    if market.honest.contains(entry.author) {
      let earlier = published[entry.author, default: [:]].updateValue(entry.id, forKey: entry.sequence)
      if let earlier, earlier != entry.id {
        report(.honestFork, "\(entry.author.short(6)) at \(entry.sequence)")
      }
    }
    if !honestNumbers.contains(number) {
      if !isValid(SignatureCheck(node: entry.author, message: entry.bytes, signature: entry.signature, domain: .entry))
      {
        report(.badEntryTaken, "\(entry.author.short(6)):\(entry.sequence) has a bad signature")
      }
      checkChain(entry)
    }
    guard market.honest.contains(entry.author) else { return apply(entry) }
    ahead[entry.author, default: [:]][entry.sequence] = entry
    while let next = ahead[entry.author]?.removeValue(forKey: applied[entry.author, default: 0] + 1) {
      applied[entry.author] = next.sequence
      apply(next)
    }
  }

  /// Applies an entry to ``market``; the caller passes those of honest authors in order.
  private func apply(_ entry: SignedEntry) {
    guard let operations = operations(of: entry) else { return }
    let number = network.pool.number(of: entry)
    publications.append(number)
    if !honestNumbers.contains(number) { for operation in operations { checkSignatures(of: operation, in: entry) } }
    for (rule, details) in market.apply(entry, operations) { report(rule, details) }
  }

  /// The market according to a selection of the published entries.
  func market(of isMeant: (SignedEntry) -> Bool) -> MarketModel {
    var market = MarketModel(genesis: network.genesis)
    market.honest = self.market.honest
    for entry in publications.lazy.map({ self.network.pool[$0] }) where isMeant(entry) {
      if let operations = operations(of: entry) { _ = market.apply(entry, operations) }
    }
    return market
  }

  /// What an entry really says, even if only the later version can read it.
  private func operations(of entry: SignedEntry) -> [Operation]? {
    try? network.pool.result(of: entry, isLater: true).get()
  }

  private func checkChain(_ entry: SignedEntry) {
    timeOf[entry.id] = entry.time
    if let before = timeOf[entry.previous], before > entry.time {
      report(.badEntryTaken, "the time of \(entry.author.short(6)):\(entry.sequence) goes back")
    }
  }

  private func checkSignatures(of operation: Operation, in entry: SignedEntry) {
    var isGood = true
    func check(_ node: NodeID, _ message: [UInt8], _ signature: Signature, _ domain: SigningDomain) {
      isGood =
        isGood && isValid(SignatureCheck(node: node, message: message, signature: signature, domain: domain))
    }
    switch operation {
    case .propose(let signed): check(signed.statement.taker, signed.bytes, signed.signature, .terms)
    case .accept(let signed, let acceptance):
      check(signed.statement.taker, signed.bytes, signed.signature, .terms)
      check(acceptance.signer, acceptance.bytes, acceptance.signature, .acceptance)
    case .receipt(let acceptance):
      check(acceptance.signer, acceptance.bytes, acceptance.signature, .acceptance)
    case .purchase(let legs): for leg in legs { check(leg.statement.taker, leg.bytes, leg.signature, .terms) }
    case .confirm(let confirmation, let legs):
      check(confirmation.signer, confirmation.bytes, confirmation.signature, .confirmation)
      for leg in legs { check(leg.signer, leg.bytes, leg.signature, .acceptance) }
    case .settle(_, let confirmation):
      check(confirmation.signer, confirmation.bytes, confirmation.signature, .confirmation)
    case .rotate(let signed): check(signed.signer, signed.statement.encoded(), signed.signature, .handover)
    default: break
    }
    if !isGood { report(.badEntryTaken, "\(entry.author.short(6)):\(entry.sequence) carries a bad signature") }
  }

  private func isValid(_ check: SignatureCheck) -> Bool {
    guard let key = try? VerifyingKey(check.node) else { return false }
    return key.isValid(check.signature, over: check.message, domain: check.domain, network: network.genesis.networkID)
  }
}
