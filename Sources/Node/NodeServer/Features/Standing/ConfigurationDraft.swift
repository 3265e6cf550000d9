import Market
import NodeAPI
import Standing
import Yams

/// `config.yaml` with a change to the standing offers from the console or the page.
struct ConfigurationDraft {
  private static let mostOffers = 256

  private let source: ConfigurationSource
  private var file: ConfigurationText
  private(set) var settings: StandingSettings

  init(_ change: StandingRequest, to source: ConfigurationSource) throws {
    self.source = source
    file = try ConfigurationText(path: source.path)
    settings = try StandingSettings(source.layers(draft: file.text), genesis: source.genesis)
    let offers = try offers(after: change)
    if offers != settings.offers {
      let entries = offers.map { Node($0.document.values.map { (Node($0.key), Node($0.text)) }) }
      try set(StandingSettings.list, to: entries.isEmpty ? nil : Node(entries))
    }
    let figures = [
      (StandingSettings.price, change.powerPrice, settings.priceText),
      (StandingSettings.earns, change.idleEarns, settings.earnsText),
    ]
    for case (let key, let new?, let old) in figures where new != old ?? "" {
      try set(key, to: new.isEmpty ? nil : Node(new))
    }
    do { settings = try StandingSettings(source.layers(draft: file.text), genesis: source.genesis) } catch {
      // Its line is not in the file.
      guard case .value(let name, _, let value, let allowed) = error else { throw error }
      throw InvalidValue(name, value, allowed: allowed)
    }
  }

  func save() throws { try file.save() }

  private func offers(after change: StandingRequest) throws -> [StandingOffer] {
    func checked(_ document: StandingOfferDocument) throws -> StandingOffer {
      try StandingOffer(StandingOfferDocument(line: PlainText.withHyphens(document.line)), genesis: source.genesis)
    }
    var offers = try change.offers?.map(checked) ?? settings.offers
    if let number = change.remove, number < 1 || number > offers.count {
      guard !offers.isEmpty else {
        throw ConfigurationError.unusable(location: nil, reason: "there are no standing offers to remove")
      }
      throw InvalidValue("remove", "\(number)", allowed: "1 to \(offers.count)")
    }
    let new = try change.set.map(checked)
    let index = change.remove.map { $0 - 1 } ?? new.flatMap { offers.firstIndex(where: $0.sellsTheSame) }
    if let index { offers.remove(at: index) }
    if let new { offers.insert(new, at: index ?? offers.count) }
    guard offers.count <= Self.mostOffers else {
      throw InvalidValue("the number of standing offers", "\(offers.count)", allowed: "at most \(Self.mostOffers)")
    }
    return offers
  }

  private mutating func set(_ key: ConfigurationKey, to value: Node?) throws {
    if let stated = source.environment[key.variable], !stated.isEmpty {
      throw ConfigurationError.unusable(
        location: nil, reason: "\(key.name) cannot be changed here because \(key.variable) is set in the environment")
    }
    try file.set(key, to: value)
  }
}
