/// The limits that `provide` writes for what strangers can cost a new provider.
enum StrangerCredit {
  static let eachKey = "credit.stranger"
  static let togetherKey = "credit.strangers"

  /// Enough for a stranger's first hours on one large GPU.
  static let standard = "20"
  /// Lower than the node's own default, which is more than one gaming card earns in a month.
  private static let standardTogether = "100"

  private static let none: String = "0"

  /// Without a way to be paid, credit is a gift. So strangers get none until there is one, unless the owner says otherwise.
  ///
  /// - Parameter typed: the value of `--credit`. Without it, limits that the owner has already set are kept.
  static func settings(_ typed: String?, besides stated: ProviderNode.Settings, canBePaid: Bool)
    -> ProviderNode.Settings
  {
    let wasWaiting = stated[eachKey] == none && PaymentSetting.methods(in: stated).isEmpty
    let chosen = typed ?? (wasWaiting ? nil : stated[eachKey])
    return [eachKey: chosen ?? (canBePaid ? standard : none), togetherKey: stated[togetherKey] ?? standardTogether]
  }

  static func isNone(in settings: ProviderNode.Settings) -> Bool { settings[eachKey] == none }
}
