import Gossip
import Market
import NodeCrypto
import Testing
import Wire

@testable import Relaying

/// Real cores on a simulated network: six servers, and nodes behind NAT that trade in pairs. It stands in for the
/// runtime and the membership, and checks the rules as it carries out the actions.
struct RelayNetwork {
  enum Conduct: CaseIterable {
    case honest
    /// Offers to relay, and answers no request.
    case silent
    /// Grants links, and cuts them a second later.
    case cutting
    /// Tells every node that it cannot be dialled.
    case lying
  }

  struct Host {
    var core: RelayCore
    let isPublic: Bool
    var conduct = Conduct.honest
    var kept: [NodeID] = []
    var publishedRelays: [NodeAddress] = []
  }

  struct Link {
    let dialler: Int
    let acceptor: Int
    /// The relay, and the circuit on it.
    var circuit: (relay: Int, id: RequestID)?
  }

  static let traders = 1...8
  static let stranger = 9
  static let limits = {
    var limits = RelayLimits()
    limits.circuits = 12
    limits.circuitsPerNode = 3
    limits.gigabytesPerMonth = 1
    return limits
  }()

  var hosts: [Int: Host] = [:]
  var links: [UInt64: Link] = [:]
  var generator: SplitMix64
  private(set) var now = start
  private var lastNumber: UInt64 = 0
  private var lastServer = 100
  private var joined: Set<RequestID> = []

  init(seed: UInt64) {
    generator = SplitMix64(seed: seed)
    for number in 1...Self.stranger { boot(number, isPublic: false) }
    for index in 0..<6 { addServer(index < 2 ? Conduct.allCases.randomElement(using: &generator) ?? .honest : .honest) }
  }

  var servers: [Int] { hosts.filter(\.value.isPublic).keys.sorted() }

  static func partner(of trader: Int) -> Int { trader.isMultiple(of: 2) ? trader - 1 : trader + 1 }

  func link(between one: Int, _ other: Int) -> UInt64? {
    links.first { [$0.value.dialler, $0.value.acceptor].sorted() == [one, other].sorted() }?.key
  }

  // MARK: Faults

  mutating func addServer(_ conduct: Conduct) {
    lastServer += 1
    let number = lastServer
    boot(number, isPublic: true)
    hosts[number]?.conduct = conduct
  }

  /// Starts a node, or restarts it with nothing but its usage.
  mutating func boot(_ number: Int, isPublic: Bool) {
    let before = hosts[number]
    kill(number)
    let core = RelayCore(
      own: Blake2b.hash([]), hasWorker: false,
      port: 4000, advertisedHost: nil, limits: Self.limits,
      usage: before?.core.usage ?? RelayUsage(month: Month(of: now)), seed: generator.next(), now: now)
    hosts[number] = Host(
      core: core, isPublic: isPublic, conduct: before?.conduct ?? .honest,
      publishedRelays: before?.publishedRelays ?? []
    )
    if Self.traders.contains(number) { deliver(.wanted([node(Self.partner(of: number))]), to: number) }
  }

  mutating func kill(_ number: Int) {
    hosts[number] = nil
    for id in links.keys.sorted() {
      guard let link = links[id], [link.dialler, link.acceptor, link.circuit?.relay].contains(number) else { continue }
      cut(id)
    }
  }

  mutating func cut(_ id: UInt64) {
    guard let link = links.removeValue(forKey: id) else { return }
    if let circuit = link.circuit { deliver(.closed(circuit.id), to: circuit.relay) }
    for end in [link.dialler, link.acceptor] { deliver(.disconnected(connection: ConnectionID(rawValue: id)), to: end) }
  }

  // MARK: Time

  mutating func advanceOneSecond() {
    now = now + 1000
    for id in links.keys.sorted() {
      guard let circuit = links[id]?.circuit else { continue }
      let pause = hosts[circuit.relay]?.core.charge(200, to: circuit.id, now: now)
      if pause == nil || hosts[circuit.relay]?.conduct == .cutting { cut(id) }
    }
    for number in hosts.keys.sorted() {
      keepPeers(of: number)
      deliver(.timer, to: number)
      guard let host = hosts[number] else { continue }
      #expect(host.core.circuitCount <= Self.limits.circuits)
      #expect(host.core.relays.count <= 3)
      if case .reachable = host.core.reachability { #expect(host.isPublic) }
    }
  }

  /// Dials one of the relays that the node keeps, or else a random server while it has fewer than four.
  private mutating func keepPeers(of number: Int) {
    guard let host = hosts[number], !host.isPublic else { return }
    let unlinked = servers.filter { link(between: number, $0) == nil }
    let spare = servers.count - unlinked.count < 4 ? unlinked.randomElement(using: &generator) : nil
    guard let server = unlinked.first(where: { host.kept.contains(node($0)) }) ?? spare else { return }
    open(Link(dialler: number, acceptor: server))
  }

  private mutating func open(_ link: Link) {
    let id = nextNumber()
    links[id] = link
    let relay = link.circuit?.relay
    func peer(_ number: Int, _ direction: Direction) -> RelayPeer {
      RelayPeer(
        node: node(number), connection: ConnectionID(rawValue: id), address: address(relay ?? number),
        direction: direction,
        relay: relay.map(node), speaksRelay: true, connectedAt: now)
    }
    // Both hellos arrive before any other message.
    let diallers = handle(.connected(peer(link.acceptor, .outbound)), at: link.dialler)
    let acceptors = handle(.connected(peer(link.dialler, .inbound)), at: link.acceptor)
    for action in diallers { perform(action, of: link.dialler) }
    for action in acceptors { perform(action, of: link.acceptor) }
  }

  // MARK: Circuits

  /// Tries the relays in the order that the caller's core gives, as the runtime does.
  mutating func openCircuit(from caller: Int, to target: Int, for purpose: CircuitPurpose) -> (Int, RequestID)? {
    let published = hosts[target]?.publishedRelays ?? []
    for route in hosts[caller]?.core.routes(to: node(target), published: published, now: now) ?? [] {
      let relay = Self.number(of: route.node)
      if let id = request(from: caller, to: target, through: relay, for: purpose) { return (relay, id) }
      deliver(.relayFailed(route.node), to: caller)
    }
    return nil
  }

  mutating func request(from caller: Int, to target: Int, through relay: Int, for purpose: CircuitPurpose) -> RequestID?
  {
    guard let host = hosts[relay], host.conduct != .silent else { return nil }
    let sender = requester(caller)
    let request = CircuitRequest(target: node(target), purpose: purpose, receipt: unreadReceipt)
    deliver(.requested(.circuit(request), sender), to: relay)
    guard joined.remove(sender.id) != nil else {
      deliver(.closed(sender.id), to: relay)
      return nil
    }
    #expect(Self.traders.contains(caller) && target == Self.partner(of: caller), "a circuit without a trade")
    return sender.id
  }

  mutating func requester(_ number: Int) -> Requester {
    Requester(id: RequestID(nextNumber()), node: node(number), origin: Origin(address(number).host))
  }

  // MARK: Events and actions

  mutating func deliver(_ event: RelayEvent, to number: Int) {
    for action in handle(event, at: number) { perform(action, of: number) }
  }

  private mutating func handle(_ event: RelayEvent, at number: Int) -> [RelayAction] {
    var actions: [RelayAction] = []
    hosts[number]?.core.handle(event, now: now, into: &actions)
    return actions
  }

  private mutating func perform(_ action: RelayAction, of actor: Int) {
    switch action {
    case .send(let message, let receiver):
      let other = Self.number(of: receiver)
      if link(between: actor, other) != nil { deliver(.received(message, from: node(actor)), to: other) }
    case .checkTrade(let request, let requester):
      // Everyone shows the target's real receipt, which anyone can copy from the feeds.
      let target = Self.number(of: request.target)
      let parties: Set = [request.target, node(Self.partner(of: target))]
      let facts = TradeFacts(parties: parties, end: start + day, listing: .settled)
      deliver(.tradeChecked(request, requester, Self.traders.contains(target) ? facts : nil), to: actor)
    case .accept(let ticket, _, let route):
      let server = Self.number(of: route.node)
      #expect(route.address == address(server) && link(between: actor, server) != nil, "a dial to a named address")
      deliver(.requested(.accept(ticket), requester(actor)), to: server)
    case .join(let caller, _): joined.insert(caller)
    case .dialBack(let target): dialBack(target, from: actor)
    case .connect(let counterparty):
      let target = Self.number(of: counterparty)
      if let (relay, id) = openCircuit(from: actor, to: target, for: .link) {
        open(Link(dialler: actor, acceptor: target, circuit: (relay, id)))
      }
      deliver(.attemptEnded(counterparty), to: actor)
    case .keep(let relays): hosts[actor]?.kept = relays
    case .publish(_, let relays):
      // A profile's update may be late or lost.
      if Int.random(in: 0..<5, using: &generator) > 0 { hosts[actor]?.publishedRelays = relays }
    case .answer, .close, .introduce, .state, .report, .meet, .noteCut: break
    }
  }

  private mutating func dialBack(_ target: NodeAddress, from actor: Int) {
    let asker = Self.number(of: target.node)
    #expect(target.address.host == address(asker).host, "a dial to a third party")
    if hosts[asker]?.isPublic == true, hosts[actor]?.conduct != .lying {
      deliver(.requested(.dialBack(host: target.address.host), requester(actor)), to: asker)
    } else {
      deliver(.received(.checkFailed, from: node(actor)), to: asker)
    }
  }

  private mutating func nextNumber() -> UInt64 {
    lastNumber += 1
    return lastNumber
  }

  private static func number(of node: NodeID) -> Int { Int(node.word0) }
}
