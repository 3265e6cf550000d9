import Market
import NodeAPI
import NodeCrypto
import Relaying

private let remedy =
  "To fix this, the provider can open its port with `p2pnode provide --open-port` or on its router, or the relay's "
  + "owner can raise its limits."

extension PathDocument {
  init(_ trouble: Path.Trouble, to peer: NodeID) {
    let kind: Kind = if case .blocked = trouble { .blocked } else { .unreachable }
    self.init(kind, problem: trouble.text(about: peer))
  }

  /// A path on which no stream has failed lately; nil if nothing is known of it.
  init?(working path: Path, to peer: NodeID, now: Timestamp) {
    guard path.rendezvous == nil else {
      self.init(.direct)
      return
    }
    guard let relay = path.relay else { return nil }
    self.init(.relayed)
    self.relay = relay.hex
    mbitPerSecond = path.terms?.megabitsPerSecond
    transferBytes = path.terms?.transferBytes
    guard path.isLimited(now: now) else { return }
    transferBytes = 0
    problem =
      "Large transfers with node \(peer.short()) fail: there is no direct connection, and the allowance for them at "
      + "relay \(relay.short()) is used up for this month. Shells still work. When a lease ends or a workspace is "
      + "stopped, its files use what is left of a smaller reserve, which may not be enough. \(remedy)"
  }

  /// A path whose relay has just stated its terms.
  init?(expecting path: Path, to peer: NodeID, now: Timestamp) {
    if path.rendezvous == nil, let relay = path.relay, let refusal = path.terms?.refusal {
      self.init(.blocked(refusal.text(of: relay)), to: peer)
    } else {
      self.init(working: path, to: peer, now: now)
    }
  }

  static func cutOff(from peer: NodeID) -> PathDocument {
    let problem =
      "Your node has lost its peers or relays, and with them node \(peer.short()). Check your network and the market's "
      + "server, or add a public node with --peer."
    return PathDocument(.unreachable, problem: problem)
  }
}

extension Path.Trouble {
  func text(about peer: NodeID) -> String {
    switch self {
    case .blocked(let cause):
      "Shells with node \(peer.short()) cannot be opened: \(cause). Neither side is at fault. \(remedy)"
    case .unreachable(let cause):
      "Node \(peer.short()) does not answer (\(cause)). It or your own network may be offline."
    }
  }
}
