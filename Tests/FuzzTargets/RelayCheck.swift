import Gossip
import Market
import NodeCrypto
import Records
import Relaying

/// An input is a sequence of parts. Each is a byte that selects a parser, and a message for it.
///
/// What is read has one encoding. A relay takes any sequence of them from a connected stranger without a trap, stays
/// within its limits, and dials nothing but that stranger's own host.
public enum RelayCheck {
  /// The parsers, by a part's first byte.
  public enum Parser: UInt8, CaseIterable {
    case message, request, answer
  }

  private static let address = PeerAddress(host: "192.0.2.7", port: 47_100)

  static func run(_ input: [UInt8]) throws(BrokenProperty) -> FuzzTarget.Verdict {
    let now = FuzzMarket.start
    let stranger = FuzzMarket.bystander.nodeID
    var core = RelayCore(
      own: Blake2b.hash([]), hasWorker: false,
      port: 47_100, advertisedHost: nil, limits: RelayLimits(), usage: RelayUsage(month: Month(of: now)), seed: 1,
      now: now)
    var actions: [RelayAction] = []
    let peer = RelayPeer(
      node: stranger, connection: 1, address: address, direction: input.count.isMultiple(of: 2) ? .inbound : .outbound,
      relay: nil, speaksRelay: true, connectedAt: now)
    core.handle(.connected(peer), now: now, into: &actions)

    let all = parts(of: input[...])
    for (index, part) in all.enumerated() {
      guard let parser = part.first.flatMap(Parser.init) else { return .refused }
      let bytes = Array(part.dropFirst())
      switch parser {
      case .message:
        guard let message = try read(RelayMessage.self, bytes) else { return .refused }
        core.handle(.received(message, from: stranger), now: now, into: &actions)
      case .request:
        guard let request = try read(RelayRequest.self, bytes) else { return .refused }
        if case .circuit(let circuit) = request {
          _ = try? circuit.receipt?.verify(network: FuzzMarket.genesis.networkID)
        }
        let requester = Requester(id: RequestID(UInt64(index)), node: stranger, origin: Origin(address.host))
        core.handle(.requested(request, requester), now: now, into: &actions)
      case .answer: guard try read(RelayAnswer.self, bytes) != nil else { return .refused }
      }
      core.handle(.timer, now: now, into: &actions)
      for action in actions { try check(action) }
      actions = []
    }
    return all.isEmpty ? .refused : .accepted
  }

  private static func check(_ action: RelayAction) throws(BrokenProperty) {
    switch action {
    case .dialBack(let target), .accept(_, _, let target):
      try require(target.address.host == address.host, "a stranger has named the host of a dial")
    case .meet(let introduction):
      try require(introduction.relay.address == address, "a stranger has named the address of a relay")
    case .join: try require(false, "a circuit was joined without a trade")
    case .publish(let addresses, _):
      try require(addresses.allSatisfy { PeerAddress($0.description) == $0 }, "an invalid address is published")
    default: break
    }
  }

  private static func read<Value: WireCoded>(_ type: Value.Type, _ bytes: [UInt8]) throws(BrokenProperty) -> Value? {
    guard let value = try? Value(decoding: bytes) else { return nil }
    try require(value.encoded() == bytes, "a \(Value.self) has two encodings")
    return value
  }
}
