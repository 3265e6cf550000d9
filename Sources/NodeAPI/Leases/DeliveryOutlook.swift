/// How a buyer would get at a provider's machine, as far as its node knows before it buys.
public enum DeliveryOutlook: String, Codable, Hashable, Sendable {
  /// The two nodes can connect, and the provider's worker gives a shell.
  case worker
  /// The provider runs no worker.
  case byHand = "by_hand"
  /// The provider's node cannot be dialled, and its profile shows no worker. After a trade it dials this one, or the two connect through a relay.
  case unknown
  /// Neither node can be dialled, and no relay is known that could connect them.
  case unreachable

  fileprivate var warning: String? {
    switch self {
    case .worker: nil
    case .byHand: "delivers by hand: you get no shell until you ask it for the way in"
    case .unknown: "cannot be dialled, so it shows only after the trade whether it runs a worker"
    case .unreachable:
      "cannot be dialled and has no relay: unless this node can be dialled, you cannot use the machine"
    }
  }
}

extension [QuoteDocument.Piece] {
  /// A sentence for each provider from which a buyer may get no shell.
  public var deliveryWarnings: [String] {
    var seen: Set<String> = []
    return filter { seen.insert($0.provider).inserted }.compactMap { piece in
      piece.delivery?.warning.map { "Provider \(DocumentText.short(piece.provider)) \($0)." }
    }
  }
}
