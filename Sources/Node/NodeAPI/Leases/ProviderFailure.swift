import Market
import NodeCrypto

/// How a provider has failed this node's last lease with it, within the last day.
public enum ProviderFailure: String, OpenEnum {
  case neverReady = "never_ready"
  case notAsSold = "not_as_sold"
  case endedEarly = "ended_early"
  case unknown

  func warning(about provider: NodeID) -> String {
    let what =
      switch self {
      case .neverReady: "never became ready"
      case .notAsSold: "was not as sold"
      case .endedEarly: "was ended early"
      case .unknown: "failed"
      }
    return "Provider \(IdentifierPrefix.short(provider)) comes last, because your last lease with it \(what)."
  }
}

extension QuoteDocument.Piece {
  /// Why its provider comes last; nil if it does not.
  public var failureWarning: String? { providerFailure?.warning(about: provider) }
}

extension LeaseDocument {
  /// How long after its start a lease may take to become ready, apart from downloading its image.
  package static let readyTimeoutMs: TimeSpan = 120_000
}
