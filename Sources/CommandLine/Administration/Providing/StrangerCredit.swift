/// The limits that `provide` writes for what strangers can cost a new provider.
enum StrangerCredit {
  static let eachKey = "credit.stranger"
  static let togetherKey = "credit.strangers"

  /// Enough for a stranger's first hours on one large GPU.
  static let standard = "20"
  /// Lower than the node's own default, which is more than one gaming card earns in a month.
  private static let standardTogether = "100"

  /// - Parameter typed: the value of `--credit`. Without it, limits that the owner has already set are kept.
  static func settings(_ typed: String?, besides stated: ProviderNode.Settings) -> ProviderNode.Settings {
    [eachKey: typed ?? stated[eachKey] ?? standard, togetherKey: stated[togetherKey] ?? standardTogether]
  }
}
