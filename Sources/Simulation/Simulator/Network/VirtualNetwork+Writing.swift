import Gossip
import Wire

/// Messages of participants without a core, whose feeds are written by hand.
extension VirtualNetwork {
  /// Opens a connection and asks for a link.
  public func connect(_ caller: Int, to callee: Int, agent: String, as kind: WireLinkKind = .random) -> ConnectionID {
    let link = open(from: caller, to: callee)
    var hello = WireHello()
    hello.protocol = GossipCore.protocolVersion
    hello.agent = agent
    send(.hello(hello), over: link, from: caller)
    var neighbour = WireNeighbour()
    neighbour.kind = kind
    send(.neighbour(neighbour), over: link, from: caller)
    return link
  }

  /// Pushes an entry without regard to what the peer already has.
  public func push(_ entry: SignedEntry, over link: ConnectionID, from participant: Int) {
    var push = WirePush()
    push.entries = [entry.wire]
    send(.push(push), over: link, from: participant)
  }

  private func send(_ message: WirePeerMessage.OneOf_Message, over link: ConnectionID, from participant: Int) {
    send(OutgoingMessage.encode(message), priority: .urgent, over: link, from: participant)
  }
}
