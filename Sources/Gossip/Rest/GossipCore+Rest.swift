import Market
import Wire

/// Whether a node follows the market.
public enum RestState: String, Sendable {
  case awake
  /// It has closed its links. It only calls the counterparties that it wants, and exchanges no feeds with them.
  case resting
  /// It is catching up after a rest. Its book is stale, and it does not know yet where its own feed ends.
  case waking
}

/// Leaving the market for a while, which peers cannot tell from a laptop that sleeps.
extension GossipCore {
  /// Whether other nodes may depend on this one to reach the market.
  public var isEntryPoint: Bool {
    if parameters.views.isServer || hasNobodyToAsk { return true }
    // Any node can receive a join from a peer that has lost its neighbours. Only a market's first node is depended on.
    return membership.book.bootstrap.isEmpty && membership.contacts.values.contains(where: \.hasJoined)
  }

  /// Closes all links, and stops dialling for the overlay.
  public mutating func rest(now: Timestamp, into effects: inout [GossipEffect]) {
    restState = .resting
    update(now: now, into: &effects) { membership, actions in membership.rest(now: now, into: &actions) }
    catchUp = CatchUpTracker()
    catchUpDue = nil
  }

  /// Joins the overlay again, and catches up as after a start.
  public mutating func wake(now: Timestamp, into effects: inout [GossipEffect]) {
    restState = .waking
    ownFeed.awaitHello()
    update(now: now, into: &effects) { membership, actions in membership.wake(now: now, into: &actions) }
  }

  var isResting: Bool { restState == .resting }

  /// When a waking node is awake unless its peers tell something new; nil while it catches up, or is not waking.
  var wakingEnd: Timestamp? { restState == .waking && isCaughtUp ? ownFeedAwaitedUntil ?? .zero : nil }

  /// What the hello offers. Without these features a counterparty sends neither bulletins nor requests to a resting node.
  var offeredFeatures: PeerFeatures {
    isResting ? features.subtracting([.bulletins, .history, .relay, .rollCall]) : features
  }
}

extension PeerMessage {
  /// Whether a resting node reads it. An entry would make its stale book look recent.
  var isPartOfCall: Bool {
    switch content {
    case .other(.hello), .other(.neighbour), .other(.neighbourAnswer), .other(.disconnect), .other(.ping),
      .other(.pong), .other(.lease), .other(.account), .bad:
      true
    default: false
    }
  }
}
