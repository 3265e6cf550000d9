import Gossip
import Market
import NodeCrypto
import Settlement
import Wire

@testable import Relaying

func node(_ number: Int) -> NodeID { NodeID(word0: UInt64(number), word1: 0, word2: 0, word3: 0) }

/// A public address in a network of its own.
func address(_ number: Int) -> PeerAddress { PeerAddress(host: "\(20 + number % 70).\(number / 70).0.1", port: 4000) }

func relay(_ number: Int) -> NodeAddress { NodeAddress(node: node(number), address: address(number)) }

/// The middle of January 2027.
let start = Timestamp(milliseconds: 1_800_000_000_000)
let hour: TimeSpan = 3_600_000
let day = 24 * hour

/// The core passes receipts on without reading them.
let unreadReceipt: Receipt = {
  guard let signature = Signature(bytes: [UInt8](repeating: 0, count: 64)) else { preconditionFailure("64 bytes") }
  return Receipt(termsBytes: [], takerSignature: signature, acceptanceBytes: [], makerSignature: signature)
}()

/// One core, driven by hand. Peers have the connection of their number.
struct Driver {
  var core: RelayCore
  var now = start
  private var lastRequest: UInt64 = 0

  init(advertisedHost: String? = nil, usage: Int64 = 0, _ configure: (inout RelayLimits) -> Void = { _ in }) {
    var limits = RelayLimits()
    configure(&limits)
    core = RelayCore(
      own: Blake2b.hash([]), hasWorker: false,
      port: 4000, advertisedHost: advertisedHost, limits: limits,
      usage: RelayUsage(month: Month(of: start), bytes: usage), seed: 1, now: start)
  }

  @discardableResult
  mutating func handle(_ event: RelayEvent) -> [RelayAction] {
    var actions: [RelayAction] = []
    core.handle(event, now: now, into: &actions)
    return actions
  }

  @discardableResult
  mutating func wait(_ milliseconds: TimeSpan) -> [RelayAction] {
    now = now + milliseconds
    return handle(.timer)
  }

  @discardableResult
  mutating func connect(
    _ number: Int, _ direction: Direction, host: String? = nil, through: Int? = nil, speaksRelay: Bool = true
  ) -> [RelayAction] {
    let peer = RelayPeer(
      node: node(number), connection: ConnectionID(rawValue: UInt64(number)),
      address: host.map { PeerAddress(host: $0, port: 4000) } ?? address(through ?? number), direction: direction,
      relay: through.map(node), speaksRelay: speaksRelay, connectedAt: now)
    return handle(.connected(peer))
  }

  @discardableResult
  mutating func receive(_ message: RelayMessage, from number: Int) -> [RelayAction] {
    handle(.received(message, from: node(number)))
  }

  /// Dials a relay, which offers its service and fails to dial back.
  @discardableResult
  mutating func meetRelay(_ number: Int, host: String? = nil) -> [RelayAction] {
    connect(number, .outbound, host: host) + receive(.available(true), from: number)
      + receive(.checkFailed, from: number)
  }

  mutating func requester(_ number: Int, origin: Int? = nil) -> Requester {
    lastRequest += 1
    return Requester(id: RequestID(lastRequest), node: node(number), origin: Origin("\(origin ?? number)"))
  }

  @discardableResult
  mutating func request(_ request: RelayRequest, from number: Int) -> [RelayAction] {
    let sender = requester(number)
    return handle(.requested(request, sender))
  }

  func trade(_ one: Int, _ other: Int, endsIn span: TimeSpan = hour, _ listing: TradeFacts.Listing = .settled)
    -> TradeFacts
  {
    TradeFacts(parties: [node(one), node(other)], end: now + span, listing: listing)
  }

  /// Asks for a circuit, and returns its ticket if the target is called.
  mutating func call(
    _ target: Int, from caller: Int, origin: Int? = nil, for purpose: CircuitPurpose = .stream, _ facts: TradeFacts?
  ) -> Result<RequestID, RelayRefusal> {
    let sender = requester(caller, origin: origin)
    let request = CircuitRequest(target: node(target), purpose: purpose, receipt: unreadReceipt)
    var actions = handle(.requested(.circuit(request), sender))
    if actions == [.checkTrade(request, sender)] { actions = handle(.tradeChecked(request, sender, facts)) }
    if case .answer(sender.id, let refusal?)? = actions.first { return .failure(refusal) }
    let message: RelayMessage =
      purpose == .introduction
      ? .introduction(ticket: sender.id, caller: node(caller), ipv6: nil)
      : .call(ticket: sender.id, caller: node(caller))
    precondition(actions == [.send(message, to: node(target))], "\(actions)")
    return .success(sender.id)
  }

  /// Sets a circuit up.
  mutating func join(_ target: Int, from caller: Int, for purpose: CircuitPurpose = .stream, _ facts: TradeFacts) throws
    -> RequestID
  {
    let ticket = try call(target, from: caller, for: purpose, facts).get()
    request(.accept(ticket), from: target)
    return ticket
  }

  mutating func charge(_ byteCount: Int, to circuit: RequestID) -> TimeSpan? {
    core.charge(byteCount, to: circuit, now: now)
  }
}

extension Result where Failure == RelayRefusal {
  var refusal: RelayRefusal? { if case .failure(let refusal) = self { refusal } else { nil } }
}
