import Market
import NodeAPI
import PriceFiles
import Standing
import Yams

/// The settings under `standing`, `idle` and `power`, checked.
struct StandingSettings: Equatable, SettingsSection {
  /// Where a text comes from that changes while the node runs.
  enum Source: Equatable {
    case file(String)
    case command(String)
  }

  var offers: [StandingOffer] = []
  /// Without its curve; nil when the owner has given none.
  var tariff: Tariff?
  var curve: Source?
  var priceFormat = PriceFormat()
  var overheadWatts: Int64 = 0
  var shedFile = "shed"
  var earnings = IdleEarnings()
  var earningsSource: Source?
  /// As the owner has written them.
  var priceText, earnsText: String?
}

extension StandingSettings {
  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    for (index, line) in (layers[Self.list]?.texts ?? []).enumerated() {
      do { offers.append(try StandingOffer(StandingOfferDocument(line: line), genesis: genesis)) } catch {
        throw ConfigurationError(error, ofOffer: index, location: layers[Self.list]?.location)
      }
    }
    curve = try layers.value(Self.file) { .file($0) }
    if let command = layers[Self.command], let text = command.texts.first {
      guard curve == nil else {
        throw .unusable(location: command.location, reason: "set either \(command.key.name) or power.file, not both")
      }
      curve = .command(text)
    }
    func amount(_ key: ConfigurationKey) throws(ConfigurationError) -> Int64 {
      try layers.required(key) { TypedNumber.micros($0[...]).flatMap { (0...1_000_000_000).contains($0) ? $0 : nil } }
    }
    let (factor, surcharge) = (try amount(Self.rate), try amount(Self.surcharge))
    tariff = try layers.value(Self.price) { Tariff($0) } ?? curve.map { _ in Tariff() }
    priceFormat = try PriceFormat(layers, rateMicros: factor)
    tariff?.curveFactor = factor
    tariff?.surchargeMicros = surcharge
    overheadWatts = try layers.number(Self.overhead) ?? 0
    shedFile = try layers.required(Self.shed) { $0.isEmpty ? nil : $0 }
    earnings = try layers.value(Self.earns) { IdleEarnings($0, genesis: genesis) } ?? IdleEarnings()
    earningsSource = try layers.value(Self.earnsCommand) { .command($0) }
    (priceText, earnsText) = (layers[Self.price]?.texts.first, layers[Self.earns]?.texts.first)
  }

  private static let aCommand = "a command for /bin/sh"
  private static let aPath = "a path, absolute or relative to the data directory"

  static let list = ConfigurationKey.live(
    "standing", kind: .list, allowed: "a list of entries with gpus and price", "The standing offers")
  static let earns = ConfigurationKey.live(
    "idle.earns", allowed: IdleEarnings.allowed, "What idle work earns per GPU-hour; no GPU is rented out for less")
  static let earnsCommand = ConfigurationKey.live(
    "idle.earns_command", allowed: aCommand, "The command that prints what idle work earns")
  static let price = ConfigurationKey.live(
    "power.price", allowed: "an amount such as 0.32, or by hour: 0.32; 22:00-06:00 0.18",
    "The price of electricity per kWh")
  static let file = ConfigurationKey.live(
    "power.file", allowed: aPath, "A CSV or JSON file with day-ahead electricity prices")
  static let command = ConfigurationKey.live(
    "power.command", allowed: aCommand, "The command that prints day-ahead electricity prices")
  private static let rate = ConfigurationKey.live(
    "power.rate", standard: "1", allowed: "0 to 1000, such as 1.08",
    "The exchange rate from the currency of the day-ahead prices to the market's currency")
  private static let surcharge = ConfigurationKey.live(
    "power.surcharge", standard: "0", allowed: "0 to 1000, such as 0.15",
    "Fees and taxes per kWh, added to the day-ahead prices")
  private static let overhead = ConfigurationKey.live(
    "power.overhead_watts", in: 0...10_000, standard: 0,
    "The watts that the rest of the machine draws for each busy GPU")
  private static let shed = ConfigurationKey.live(
    "power.shed_file", standard: "shed", allowed: aPath, "A file that triggers a power event for as long as it exists")

  static let keys =
    [list, earns, earnsCommand, price, file, command, rate, surcharge, overhead, shed] + PriceFormat.keys
}

extension ConfigurationError {
  init(_ error: InvalidValue, ofOffer index: Int, location: String?) {
    self = .value(
      name: "\(error.name) of standing offer \(index + 1)", location: location, value: error.value,
      allowed: error.allowed)
  }
}

extension StandingSettings {
  static func flatten(_ root: inout Node.Mapping, path: String) throws -> Bool {
    guard let standing = root[list.name] else { return false }
    if standing.null != nil { root[list.name] = nil }
    if let offers = standing.sequence { root[list.name] = try lines(of: offers, path: path) }
    return true
  }

  /// Standing offers as they are typed.
  private static func lines(of offers: Node.Sequence, path: String) throws(ConfigurationError) -> Node {
    Node(
      try offers.enumerated().map { index, offer throws(ConfigurationError) in
        guard let mapping = offer.mapping else { return offer }
        let values = mapping.map { key, value in
          (key.string ?? "", value.scalar?.string ?? value.array().compactMap(\.string).joined(separator: ", "))
        }
        do throws(InvalidValue) { return Node(try StandingOfferDocument(Dictionary(values) { $1 }).line) } catch {
          throw ConfigurationError(error, ofOffer: index, location: ConfigurationFile.location(path, offer.mark?.line))
        }
      })
  }
}
