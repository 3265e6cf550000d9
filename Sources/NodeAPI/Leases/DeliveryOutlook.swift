/// How a buyer would get at a provider's machine, as far as its node knows before it buys.
public enum DeliveryOutlook: String, Codable, Hashable, Sendable {
  /// The two nodes are connected, and the provider's worker gives a shell.
  case worker
  /// The provider runs no worker.
  case byHand = "by_hand"
  /// The provider's node cannot be dialled; this one can, and is called after a trade.
  case unknown
  /// The provider's node cannot be dialled, and no node is connected that has dialled this one.
  case unreachable

  fileprivate var warning: String? {
    switch self {
    case .worker: nil
    case .byHand: "delivers by hand: you get no shell until you ask it for the way in"
    case .unknown: "cannot be dialled, so it shows only after the trade whether it runs a worker"
    case .unreachable:
      "cannot be dialled, and nobody has dialled this node: if both are behind NAT, you cannot use the machine"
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
