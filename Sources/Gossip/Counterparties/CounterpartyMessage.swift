import Wire

/// What the two parties of a lease say to each other. It only passes through: the gossip does not read it.
public enum CounterpartyMessage: Hashable, Sendable {
  /// What the sender knows of a lease, encoded.
  case lease([UInt8])
  /// The sender wants a stream and cannot dial the receiver, which is to open one with this ticket.
  case streamRequest([UInt8])
  /// What the sender knows of the account between the two, encoded.
  case account([UInt8])
  /// A message about relaying or reachability, encoded. Any two peers may exchange these.
  case relay([UInt8])

  package var wire: WirePeerMessage.OneOf_Message {
    switch self {
    case .lease(let bytes): .lease(.init(bytes))
    case .streamRequest(let ticket): .streamRequest(.init(ticket))
    case .account(let bytes): .account(.init(bytes))
    case .relay(let bytes): .relay(.init(bytes))
    }
  }
}

/// How a node delivers what it sells.
public enum Delivery: Hashable, Sendable {
  /// Its software takes no messages about leases.
  case unknown
  /// Its owner does it.
  case byHand
  /// Its worker runs containers.
  case worker

  init(wire: WireDelivery) {
    self =
      switch wire {
      case .worker: .worker
      case .byHand, .UNRECOGNIZED: .byHand
      case .unspecified: .unknown
      }
  }

  var wire: WireDelivery {
    switch self {
    case .unknown: .unspecified
    case .byHand: .byHand
    case .worker: .worker
    }
  }
}
