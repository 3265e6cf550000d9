/// An attribute whose value is a number: a positive one of 32 bits, where 0 says or demands nothing.
///
/// Bits on the wire and the book's digest follow from the order of the cases: new ones come last.
public enum NumericAttribute: Int, CaseIterable, Hashable, Sendable {
  /// Watts a GPU draws at most.
  case watts
  /// Grams of CO2 per kWh of the site's power.
  case co2
  /// Video memory of one GPU in MiB, where it is not the class's.
  case vram

  /// Its names and texts, and how offers are compared with what a bid demands.
  public var definition: NumericDefinition {
    switch self {
    case .watts:
      NumericDefinition(
        bound: .most, unit: .plain("W per GPU"), quantity: "power in watts",
        attribute: AttributeDefinition(
          name: "watts", field: "watts_per_gpu", placeholder: "NUMBER", offered: "maximum watts per GPU",
          demanded: "maximum watts per GPU", setting: "The maximum power draw per GPU in watts",
          obstacle: "the power draw"))
    case .co2:
      NumericDefinition(
        bound: .most, unit: .plain("gCO2/kWh"), quantity: "CO2 in g/kWh",
        attribute: AttributeDefinition(
          name: "co2", field: "gco2_per_kwh", placeholder: "NUMBER",
          offered: "grams of CO2 per kWh of electricity", demanded: "maximum grams of CO2 per kWh of electricity",
          setting: "Grams of CO2 per kWh", obstacle: "the carbon intensity"))
    case .vram:
      NumericDefinition(
        bound: .least, unit: .mebibytes("VRAM"), quantity: "memory",
        attribute: AttributeDefinition(
          name: "vram", field: "vram_mib", placeholder: "SIZE",
          offered: "video memory per GPU, if it differs from the class", demanded: "minimum video memory per GPU",
          setting: "Video memory of one GPU in MiB", obstacle: "too little video memory"))
    }
  }

  /// Whether an offer that states `value` is acceptable where `limit` is demanded.
  func accepts(_ value: UInt32, limit: UInt32) -> Bool {
    if limit == 0 { return true }
    return switch definition.bound {
    case .least: value >= limit
    case .most: value != 0 && value <= limit
    }
  }
}

/// What a ``NumericAttribute`` has beside its names.
public struct NumericDefinition: Sendable {
  /// Which offers meet a bid's demand.
  public enum Bound: String, Sendable {
    /// Those that state at least as much.
    case least
    /// Those that state at most as much.
    case most
  }

  /// How people write and read a value.
  public enum Unit: Sendable {
    /// A number and this unit.
    case plain(String)
    /// An amount of memory, with this in front. The value is in MiB.
    case mebibytes(String)
  }

  /// Which offers meet a bid's demand.
  public let bound: Bound
  /// How people write and read a value.
  public let unit: Unit
  /// What a value is, where a command's is refused.
  public let quantity: String
  /// Its names and texts.
  public let attribute: AttributeDefinition

  /// The field of what a bid demands in the API.
  public var demandField: String { (bound == .least ? "minimum_" : "maximum_") + attribute.field }
}

/// A value for each ``NumericAttribute``; 0 says nothing.
public struct NumericValues: Hashable, Sendable {
  // One for each case.
  private var values = InlineArray<3, UInt32>(repeating: 0)

  /// Values that say nothing.
  public init() {}

  public subscript(attribute: NumericAttribute) -> UInt32 {
    get { values[attribute.rawValue] }
    set { values[attribute.rawValue] = newValue }
  }

  /// The attributes of which something is said, with their values.
  public var stated: [(attribute: NumericAttribute, value: UInt32)] {
    NumericAttribute.allCases.map { ($0, self[$0]) }.filter { $0.1 != 0 }
  }

  /// Equal values.
  public static func == (left: Self, right: Self) -> Bool {
    left.values.indices.allSatisfy { left.values[$0] == right.values[$0] }
  }

  /// Feeds the values to `hasher`.
  public func hash(into hasher: inout Hasher) {
    for index in values.indices { hasher.combine(values[index]) }
  }
}

extension NumericValues: ExpressibleByDictionaryLiteral {
  /// The values in the literal; the others say nothing.
  public init(dictionaryLiteral values: (NumericAttribute, UInt32)...) {
    for (attribute, value) in values { self[attribute] = value }
  }
}
