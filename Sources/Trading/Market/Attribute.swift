/// Something that an offer may state of its machine and a bid may demand of it.
///
/// All layers go over the lists below instead of naming each attribute. A new number needs a case and a definition in
/// ``NumericAttribute``, a field on the wire and one in the API's documents.
public enum Attribute: Hashable, Sendable {
  /// Where the machine is.
  case region
  /// How its GPUs are joined.
  case interconnect
  /// The driver's version. No bid can demand one.
  case driver
  /// What is measured or counted.
  case number(NumericAttribute)
}

extension Attribute: CaseIterable {
  /// In the order of their bits in an ``AttributeSet`` and of their fields on the wire.
  public static let allCases: [Attribute] = [.region, .interconnect, .driver] + NumericAttribute.allCases.map(number)

  /// In the order of a command's line, its help and the text of an offer.
  public static let inLineOrder: [Attribute] = [.region, .interconnect, .number(.vram), .driver] + otherNumbers

  /// In the order in which a bid's demands are checked, encoded for the digest and explained.
  public static let inCheckingOrder: [Attribute] = [.region, .number(.vram), .interconnect, .driver] + otherNumbers

  private static let otherNumbers = NumericAttribute.allCases.filter { $0 != .vram }.map(number)

  /// Its bit in an ``AttributeSet``.
  public var bit: UInt32 {
    switch self {
    case .region: 1
    case .interconnect: 2
    case .driver: 4
    case .number(let number): 8 << UInt32(number.rawValue)
    }
  }

  /// Its names and texts.
  public var definition: AttributeDefinition {
    switch self {
    case .region:
      AttributeDefinition(
        name: "region", field: "region", placeholder: "REGION", offered: "where the machine is: EU, or FR or EU-FR",
        demanded: "acceptable regions; EU includes EU-FR", setting: "The region", obstacle: "the region")
    case .interconnect:
      AttributeDefinition(
        name: "interconnect", field: "interconnect", placeholder: "NAME",
        offered: "how the GPUs are connected: \(Self.interconnects.joined(separator: ", "))",
        demanded: "the required GPU interconnect",
        setting: "The interconnect", obstacle: "the interconnect")
    case .driver:
      AttributeDefinition(
        name: "driver", field: "driver", placeholder: "VERSION", offered: "the driver version", demanded: nil,
        setting: "The driver version", obstacle: "the driver")
    case .number(let number): number.definition.attribute
    }
  }

  /// Its name in commands, in the API's lists of attributes and in the reasons why an order has not traded.
  public var name: String { definition.name }
}

/// What new orders may say. An order in a feed is valid with other names too, so that nodes agree on it whatever they
/// know.
extension Attribute {
  /// The interconnects with a name.
  private static let interconnects = ["pcie", "nvlink", "xgmi", "infiniband", "roce"]

  /// The value of a new order that `text` names, such as the region `EU-FR` for `FR`.
  ///
  /// - Throws: ``OrderError`` when it names none that is known.
  public func value(named text: String) throws(OrderError) -> String {
    switch self {
    case .region: return try Region.named(text)
    case .interconnect:
      let name = text.lowercased()
      guard Self.interconnects.contains(name) else {
        throw .field(self.name, value: "\"\(text)\"", allowed: Self.interconnects.joined(separator: ", "))
      }
      return name
    case .driver, .number: return text
    }
  }
}

/// The names of an attribute, and what people read of it.
public struct AttributeDefinition: Sendable {
  /// Its name in commands, in the API's lists of attributes and in the reasons why an order has not traded.
  public let name: String
  /// Its field in what an offer states in the API, and its key in the configuration.
  public let field: String
  /// What stands for its value in the help of commands.
  public let placeholder: String
  /// What an offer states by it, in the help of commands.
  public let offered: String
  /// What a bid demands by it, in the help of commands; nil when no bid can demand it.
  public let demanded: String?
  /// What it is, in the list of the configuration's keys.
  public let setting: String
  /// What rules out an offer that does not meet a bid's demand.
  public let obstacle: String
}

/// Some of the attributes.
public struct AttributeSet: Hashable, Sendable {
  /// One bit for each attribute, as on the wire.
  public private(set) var rawValue: UInt32

  /// None of the attributes.
  public init() { rawValue = 0 }

  /// The attributes whose bits are set in `rawValue`.
  public init(rawValue: UInt32) { self.rawValue = rawValue }

  /// The attributes that `attributes` contains.
  public init(_ attributes: some Sequence<Attribute>) {
    rawValue = attributes.reduce(0) { $0 | $1.bit }
  }

  /// All attributes.
  public static let all = AttributeSet(Attribute.allCases)

  /// Whether `attribute` is among them.
  public func contains(_ attribute: Attribute) -> Bool { rawValue & attribute.bit != 0 }

  /// Whether all of them are among `others`.
  public func isSubset(of others: AttributeSet) -> Bool { rawValue & ~others.rawValue == 0 }

  /// Adds `attribute`.
  public mutating func insert(_ attribute: Attribute) { rawValue |= attribute.bit }

  /// Takes out `attribute`.
  public mutating func remove(_ attribute: Attribute) { rawValue &= ~attribute.bit }

  /// Takes out all that are not among `others`.
  public mutating func formIntersection(_ others: AttributeSet) { rawValue &= others.rawValue }

  /// The attributes in the order of their bits.
  public var attributes: [Attribute] { Attribute.allCases.filter(contains) }
}

extension AttributeSet: ExpressibleByArrayLiteral {
  public init(arrayLiteral attributes: Attribute...) { self.init(attributes) }
}
