/// A genesis file in the second or third format: its rules with the defaults filled in, and their canonical form.
///
/// The defaults are part of the format. Changing one would change the id of every market that leaves it out.
struct GenesisRules {
  static let defaultCurrency = "USD"
  /// A lease starts with a slot, so this is the longest that a renter waits for one.
  static let defaultSlotSeconds: Int64 = 60
  static let defaultLimits: [String: Int64] = [
    "skew_ms": 5000,
    "tick_ms": 30_000,
    "proposal_ms": 15_000,
    "retry_ms": 10_000,
    "operations_per_entry": 256,
    "entry_bytes": 32_000,
    "entries_per_second": 100,
    "entry_burst": 2000,
    "open_orders_per_author": 10_000,
    "gpus_per_order": 4096,
    "lot_gpus": 1,
    "price_micros": 1_000_000_000,
    "price_tick_micros": 100,
    "horizon_ms": 90 * 86_400_000,
    "newcomer_trades": 10,
    "newcomer_gpus": 4096,
    "checkpoint_entries": 10_000,
  ]
  static let maximumCustomClasses = 64

  /// The file with all defaults, checked.
  let document: GenesisDocument
  /// What the network id is the hash of: the rules as JSON in the canonical form of RFC 8785.
  let canonicalForm: [UInt8]

  init(file: [UInt8], format: GenesisFormat) throws(GenesisError) {
    let fields = try GenesisDocument.decode(Fields.self, from: file)
    guard fields.nonce.utf8.count == 32, fields.nonce.isLowercaseHexadecimal else {
      throw .field("nonce", value: "\"\(fields.nonce.excerpt)\"", allowed: "32 random hexadecimal digits in lowercase")
    }
    try Self.checkNames(Array(fields.limits.keys), of: "limits", allowed: Array(Self.defaultLimits.keys))
    let limits = Self.object(fields.limits.merging(Self.defaultLimits) { stated, _ in stated }.mapValues { "\($0)" })
    document = GenesisDocument(
      name: fields.name, currency: fields.currency, slot_seconds: fields.slotSeconds, gpu_classes: fields.classes,
      limits: try GenesisDocument.decode(GenesisDocument.LimitsDocument.self, from: Array(limits.utf8)),
      bootstrap: fields.bootstrap)
    try document.check(classCounts: 0...Self.maximumCustomClasses)
    try Self.checkText(fields.name, "name")
    for gpuClass in document.classes { try Self.checkCustom(gpuClass) }

    let rules = [
      "format": Self.quoted(format.rawValue),
      "name": Self.quoted(fields.name),
      "nonce": Self.quoted(fields.nonce),
      "currency": Self.quoted(fields.currency),
      "slot_seconds": "\(fields.slotSeconds)",
      "gpu_classes": "[" + document.classes.map(Self.canonical).joined(separator: ",") + "]",
      "limits": limits,
    ]
    canonicalForm = Array(Self.object(rules).utf8)
  }

  // MARK: Checks

  /// Refuses control characters, which leaves ``quoted(_:)`` only two characters to escape.
  static func checkText(_ text: String, _ field: String) throws(GenesisError) {
    guard text.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else {
      throw .field(field, value: "text with a control character", allowed: "printable text")
    }
  }

  private static func checkCustom(_ gpuClass: GPUClass) throws(GenesisError) {
    guard gpuClass.id.hasPrefix(GPUCatalogue.customPrefix) else {
      throw .field(
        "gpu_classes.id", value: "\"\(gpuClass.id)\"",
        allowed: "an id that starts with \"\(GPUCatalogue.customPrefix)\"; the catalogue's classes need no entry")
    }
    try checkText(gpuClass.vendor, "\(gpuClass.id).vendor")
    try checkText(gpuClass.model, "\(gpuClass.id).model")
    try checkText(gpuClass.interface, "\(gpuClass.id).interface")
  }

  /// Refuses unknown fields. Otherwise a misspelled limit would silently get its default, for the life of the market.
  private static func checkNames(_ names: [String], of place: String, allowed: [String]) throws(GenesisError) {
    guard let unknown = names.filter({ !allowed.contains($0) }).min() else { return }
    throw .field(
      "a field of \(place)", value: "\"\(unknown.excerpt)\"", allowed: allowed.sorted().joined(separator: ", "))
  }

  // MARK: The canonical form

  // Written out here because an id must not depend on how a version of Foundation sorts keys or escapes text.

  static func quoted(_ text: String) -> String {
    var result = "\""
    for scalar in text.unicodeScalars {
      if scalar == "\"" || scalar == "\\" { result.unicodeScalars.append("\\") }
      result.unicodeScalars.append(scalar)
    }
    return result + "\""
  }

  /// - Parameter members: values that are JSON already, by names in ASCII.
  private static func object(_ members: [String: String]) -> String {
    let sorted = members.sorted { $0.key < $1.key }
    return "{" + sorted.map { "\"\($0.key)\":\($0.value)" }.joined(separator: ",") + "}"
  }

  private static func canonical(_ gpuClass: GPUClass) -> String {
    object([
      "id": quoted(gpuClass.id),
      "vendor": quoted(gpuClass.vendor),
      "model": quoted(gpuClass.model),
      "interface": quoted(gpuClass.interface),
      "vram_mib": "\(gpuClass.vramMiB)",
      "board_power_watts": "\(gpuClass.boardPowerWatts)",
    ])
  }
}

extension GenesisRules {
  /// The file's fields, unchecked.
  private struct Fields: Decodable {
    private enum CodingKeys: String, CodingKey, CaseIterable {
      case format, name, nonce, currency, limits, bootstrap
      case slotSeconds = "slot_seconds"
      case classes = "gpu_classes"
    }

    private static let classFields = ["id", "vendor", "model", "interface", "vram_mib", "board_power_watts"]

    let name: String
    let nonce: String
    let currency: String
    let slotSeconds: Int64
    let classes: [GenesisDocument.ClassDocument]
    let limits: [String: Int64]
    let bootstrap: [String]

    init(from decoder: any Decoder) throws {
      let names = try FieldNames(from: decoder).names
      try GenesisRules.checkNames(names, of: "the document", allowed: CodingKeys.allCases.map(\.rawValue))
      let fields = try decoder.container(keyedBy: CodingKeys.self)
      name = try fields.decode(String.self, forKey: .name)
      nonce = try fields.decode(String.self, forKey: .nonce)
      currency = try fields.decodeIfPresent(String.self, forKey: .currency) ?? GenesisRules.defaultCurrency
      slotSeconds = try fields.decodeIfPresent(Int64.self, forKey: .slotSeconds) ?? GenesisRules.defaultSlotSeconds
      classes = try fields.decodeIfPresent([GenesisDocument.ClassDocument].self, forKey: .classes) ?? []
      limits = try fields.decodeIfPresent([String: Int64].self, forKey: .limits) ?? [:]
      bootstrap = try fields.decodeIfPresent([String].self, forKey: .bootstrap) ?? []
      for gpuClass in try fields.decodeIfPresent([FieldNames].self, forKey: .classes) ?? [] {
        try GenesisRules.checkNames(gpuClass.names, of: "a GPU class", allowed: Self.classFields)
      }
    }
  }

  /// The names in a JSON object, whatever its values are.
  private struct FieldNames: Decodable {
    private struct AnyValue: Decodable {
      init(from decoder: any Decoder) {}
    }

    let names: [String]

    init(from decoder: any Decoder) throws {
      names = Array(try decoder.singleValueContainer().decode([String: AnyValue].self).keys)
    }
  }
}
