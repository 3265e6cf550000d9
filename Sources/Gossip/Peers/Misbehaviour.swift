/// A peer has sent what no honest node sends. The part that notices throws this, and ``GossipCore`` bans the peer.
struct Misbehaviour: Error, Equatable, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}
