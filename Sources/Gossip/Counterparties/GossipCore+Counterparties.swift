import Market
import NodeCrypto

extension GossipCore {
  /// Sends a message to a node if it is connected and takes such messages. Otherwise the message is lost, and the sender
  /// repeats it.
  public mutating func send(_ message: CounterpartyMessage, to node: NodeID, into effects: inout [GossipEffect]) {
    guard let connection = connectionByNode[node], let peer = peers[connection], peer.delivery != .unknown else {
      return
    }
    send(message.wire, to: connection, priority: .urgent, into: &effects)
  }

  /// Where a node can be dialled, as far as that is known.
  public func address(of node: NodeID) -> PeerAddress? {
    connectionByNode[node].flatMap { peers[$0]?.listens } ?? membership.book.address(of: node)
  }
}
