import Gossip
import Logging
import Market
import NodeAPI
import NodeCore
import Relaying
import Transport

/// A node's settings, checked.
package struct NodeSettings: Equatable, Sendable {
  /// How log lines look.
  package enum LogFormat: String, Sendable {
    case human
    case json
  }

  var listen: HostPort?
  var advertise: String?
  var peers: [HostPort] = []
  var keepsHistory = false
  /// Where the API listens over TCP; nil when it does not.
  var http: HostPort?
  var httpAllowsRemote = false
  var httpNames: [HostPort] = []
  /// The worker's socket; nil without a worker.
  var worker: String?
  var renters = GossipParameters.standard.direct.maximumInbound
  package var logLevel = Logger.Level.notice
  /// Nil chooses the format that suits standard error.
  package var logFormat: LogFormat?
  /// The command that receives notices; nil without one.
  var notifyCommand: String?
  var offers = OfferPolicy()
  var money = MoneySettings()
  /// Nil without a chain.
  var wallet: WalletSettings?
  var profile = ProfileSettings()
  var standing = StandingSettings()
  var relay = RelayLimits()

  /// Reads the settings from the layers, and checks them by the market's rules.
  package init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    listen = try layers.value(.listen) { HostPort($0) }
    advertise = try layers.value(.advertise) { HostPort.isHost($0) ? $0 : nil }
    peers = try layers.values(.peers) { HostPort($0) }
    keepsHistory = try layers.flag(.keepHistory) ?? false
    http = try layers.value(.http) { HostPort($0) }
    httpAllowsRemote = try layers.flag(.httpAllowRemote) ?? false
    httpNames = try layers.values(.httpNames) { HostPort($0) }
    worker = try layers.value(.worker) { Self.isSocketPath($0) ? $0 : nil }
    renters = try layers.number(.renters).map { Int($0) } ?? renters
    logLevel = try layers.value(.logLevel) { Logger.Level(rawValue: $0) } ?? .notice
    logFormat = try layers.value(.logFormat) { ["auto", "human", "json"].contains($0) ? $0 : nil }
      .flatMap(LogFormat.init(rawValue:))
    notifyCommand = try layers.value(.notify) { $0.allSatisfy(\.isWhitespace) ? nil : $0 }
    money = try MoneySettings(layers, genesis: genesis)
    money.policy.hasWorker = worker != nil
    wallet = try WalletSettings(layers, genesis: genesis)
    profile = try ProfileSettings(layers, genesis: genesis, hasWorker: worker != nil)
    standing = try StandingSettings(layers, genesis: genesis)
    relay = try RelayLimits(layers)
    offers.acceptsOffers = try layers.flag(.acceptOffers) ?? true
    offers.maximumOpenGPUs = try layers.number(.maximumOpenGPUs)
    for attribute in Attribute.allCases {
      let key = ConfigurationKey.attribute(attribute)
      switch attribute {
      case .region:
        let region = try layers.attribute(key) { Attributes(region: $0) } ?? ""
        offers.attributes.region = (try? attribute.value(named: region)) ?? region
      case .interconnect:
        offers.attributes.interconnect = try layers.attribute(key) { Attributes(interconnect: $0) } ?? ""
      case .driver: offers.attributes.driver = try layers.attribute(key) { Attributes(driver: $0) } ?? ""
      case .number(let number):
        offers.attributes.numbers[number] = UInt32(clamping: try layers.number(key) ?? 0)
      }
    }
    for (index, gpuClass) in zip(genesis.gpuClassIndices, genesis.gpuClasses) {
      let key = ConfigurationKey.minimumPrice.forClass(gpuClass.id)
      guard let price = try layers.price(key, genesis: genesis) else { continue }
      offers.minimumPrices[index] = price
    }
  }
}

extension NodeSettings {
  /// The limits of gossip.
  var gossip: GossipParameters {
    var gossip = GossipParameters.standard
    gossip.direct.maximumInbound = renters
    return gossip
  }

  /// The limits of the transport. Each further renter adds streams for its shells and logs.
  var transport: TransportConfiguration {
    var transport = TransportConfiguration()
    let furtherRenters = renters - GossipParameters.standard.direct.maximumInbound
    transport.maximumStreams += furtherRenters * transport.maximumStreamsPerNode
    return transport
  }

  /// Whether a Unix socket can have the path: an absolute one that fits in its address.
  private static func isSocketPath(_ text: String) -> Bool {
    text.hasPrefix("/") && (2...NodeSocket.maximumPathBytes).contains(text.utf8.count)
  }

  /// Settings that hold, and are hardly what was meant: a region or an interconnect that no new bid can demand.
  package var warnings: [String] {
    let stated: [(Attribute, String)] = [
      (.region, offers.attributes.region), (.interconnect, offers.attributes.interconnect),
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

extension ConfigurationLayers {
  /// The value of a setting; nil without one. `read` returns nil for text that is not allowed.
  func value<Value>(
    _ key: ConfigurationKey, _ read: (String) -> Value?
  ) throws(ConfigurationError) -> Value? {
    try values(key, read).first
  }

  func values<Value>(
    _ key: ConfigurationKey, _ read: (String) -> Value?
  ) throws(ConfigurationError) -> [Value] {
    guard let entry = self[key] else { return [] }
    var values: [Value] = []
    for text in entry.texts {
      guard let value = read(text) else { throw refusal(of: entry, text, allowed: key.allowed) }
      values.append(value)
    }
    return values
  }

  func flag(_ key: ConfigurationKey) throws(ConfigurationError) -> Bool? {
    try value(key) { ["true": true, "false": false][$0] }
  }

  func number(_ key: ConfigurationKey) throws(ConfigurationError) -> Int64? {
    guard case .number(let range) = key.kind else { preconditionFailure("\(key.name) is not a number") }
    return try value(key) { text in Int64(text).flatMap { range.contains($0) ? $0 : nil } }
  }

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

  /// The error for a setting whose value has the right form but cannot be used.
  func refusal(of key: ConfigurationKey, because reason: String) -> ConfigurationError {
    guard let entry = self[key], !entry.texts.isEmpty else {
      return .unusable(location: nil, reason: "\(key.name) must be set, because \(reason)")
    }
    let (name, location) = origin(of: entry)
    let value = entry.texts.joined(separator: ", ")
    return .unusable(location: location, reason: "\(name) cannot be \"\(value.excerpt)\", because \(reason)")
  }

  private func refusal(of entry: Entry, _ text: String, allowed: String) -> ConfigurationError {
    let (name, location) = origin(of: entry)
    return .value(name: name, location: location, value: text, allowed: allowed)
  }

  /// The flag, variable or key that states a setting, and its place in the file.
  private func origin(of entry: Entry) -> (name: String, location: String?) {
    switch entry.layer {
    case .flag?: (entry.key.flag, nil)
    case .environment?: (entry.key.variable, nil)
    case .file?, .standard?, nil: (entry.key.name, entry.location)
    }
  }
}
