import Market
import NodeCore

/// The settings under `offers`.
extension OfferPolicy: SettingsSection {
  static let keys =
    [.acceptOffers, .minimumPrice, .maximumOpenGPUs] + Attribute.allCases.map(ConfigurationKey.attribute)

  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    self.init()
    acceptsOffers = try layers.flag(.acceptOffers) ?? true
    maximumOpenGPUs = try layers.number(.maximumOpenGPUs)
    for attribute in Attribute.allCases {
      let key = ConfigurationKey.attribute(attribute)
      switch attribute {
      case .region:
        let region = try layers.attribute(key) { Attributes(region: $0) } ?? ""
        attributes.region = (try? attribute.value(named: region)) ?? region
      case .interconnect:
        attributes.interconnect = try layers.attribute(key) { Attributes(interconnect: $0) } ?? ""
      case .driver: attributes.driver = try layers.attribute(key) { Attributes(driver: $0) } ?? ""
      case .number(let number):
        attributes.numbers[number] = UInt32(clamping: try layers.number(key) ?? 0)
      }
    }
    for (index, gpuClass) in zip(genesis.gpuClassIndices, genesis.gpuClasses) {
      let key = ConfigurationKey.minimumPrice.forClass(gpuClass.id)
      guard let price = try layers.price(key, genesis: genesis) else { continue }
      minimumPrices[index] = price
    }
  }

  /// Settings that hold, and are hardly what was meant: a region or an interconnect that no new bid can demand.
  var warnings: [String] {
    let stated: [(Attribute, String)] = [
      (.region, attributes.region), (.interconnect, attributes.interconnect),
    ]
    return stated.filter { !$0.1.isEmpty }.compactMap { attribute, text -> String? in
      do throws(OrderError) {
        _ = try attribute.value(named: text)
        return nil
      } catch {
        return
          "\(ConfigurationKey.attribute(attribute).name): \(error); offers will show it, but new bids cannot require it"
      }
    }
  }
}

extension ConfigurationKey {
  static let acceptOffers = policy(
    "accept", .flag, standard: "true", allowed: "true or false", "Whether the node allows new offers")
  static let minimumPrice = policy(
    "minimum_price.\(classPlaceholder)", .price, allowed: "a price in the market's currency, such as 2.10",
    "The minimum price per GPU-hour for offers of this class")
  static let maximumOpenGPUs = policy(
    "maximum_open_gpus", .number(0...Int64(Int32.max)), allowed: "0 to \(Int32.max)",
    "The maximum total number of GPUs in open offers")

  /// What an offer says of an attribute of which it states nothing itself.
  static func attribute(_ attribute: Attribute) -> ConfigurationKey {
    let name = "attributes.\(attribute.definition.field)"
    let summary = "\(attribute.definition.setting), for offers that do not set it"
    return switch attribute {
    case .region:
      policy(name, .attribute, allowed: "CONTINENT or CONTINENT-COUNTRY in capitals, such as EU or EU-FR", summary)
    case .interconnect, .driver:
      policy(
        name, .attribute, allowed: "at most \(OrderRules.maximumTextBytes) lowercase letters, digits, dots and hyphens",
        summary)
    case .number: policy(name, .number(1...Int64(UInt32.max)), allowed: "1 to \(UInt32.max)", summary)
    }
  }

  private static func policy(
    _ name: String, _ kind: Kind, standard: String? = nil, allowed: String, _ summary: String
  ) -> ConfigurationKey {
    live("offers.\(name)", kind: kind, standard: standard, allowed: allowed, summary)
  }
}

extension ConfigurationLayers {
  fileprivate func attribute(
    _ key: ConfigurationKey, _ attributes: (String) -> Attributes
  ) throws(ConfigurationError) -> String? {
    try value(key) { text in
      text.isEmpty || (try? OrderRules.check(attributes(text))) == nil ? nil : text
    }
  }

  fileprivate func price(_ key: ConfigurationKey, genesis: Genesis) throws(ConfigurationError) -> Price? {
    guard let entry = self[key], let text = entry.texts.first else { return nil }
    let limits = genesis.limits
    if let micros = Decimal.parse(text), (1...limits.priceMicros).contains(micros), micros % limits.priceTickMicros == 0
    {
      return Price(micros: micros)
    }
    let tick = Decimal.format(micros: limits.priceTickMicros)
    let multiples = limits.priceTickMicros == 1 ? "" : " in multiples of \(tick)"
    throw refusal(
      of: entry, text,
      allowed: "\(tick) to \(Decimal.format(micros: limits.priceMicros)) \(genesis.currency) per GPU-hour\(multiples)")
  }
}
