import Market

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
    case .byHand: "sets up access manually: you will have to ask it how to log in"
    case .unknown:
      "is offline or does not accept incoming connections, so you only learn after buying whether you get a shell automatically"
    case .unreachable:
      "is offline, or does not accept incoming connections and has no relay: you can use the machine only if your node "
        + "accepts them"
    }
  }
}

extension [QuoteDocument.Piece] {
  /// A warning for each provider from which a buyer may get no shell, or only a relayed one.
  public var deliveryWarnings: [String] {
    distinct(by: \.provider).flatMap { piece in
      let delivery = piece.delivery?.warning.map { "Provider \(IdentifierPrefix.short(piece.provider)) \($0)." }
      return [delivery, piece.path?.warning, piece.failureWarning].compactMap { $0 }
    }
  }
}
