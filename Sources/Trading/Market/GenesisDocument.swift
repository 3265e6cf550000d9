import FoundationEssentials

/// The JSON of a genesis file in the first format, field for field, and the checks that both formats share.
struct GenesisDocument: Decodable {
  // The JSON's own names: they are what a person sees in the file and in an error.
  // swift-format-ignore: AlwaysUseLowerCamelCase
  struct ClassDocument: Decodable {
    var id: String
    var vendor: String
    var model: String
    var interface: String
    var vram_mib: Int64
    var board_power_watts: Int64
  }

  // swift-format-ignore: AlwaysUseLowerCamelCase
  struct LimitsDocument: Decodable {
    var skew_ms: TimeSpan
    var tick_ms: TimeSpan
    var proposal_ms: TimeSpan
    var retry_ms: TimeSpan
    var operations_per_entry: Int64
    var entry_bytes: Int64
    var entries_per_second: Int64
    var entry_burst: Int64
    var open_orders_per_author: Int64
    var gpus_per_order: Int64
    var lot_gpus: Int64
    var price_micros: Int64
    var price_tick_micros: Int64
    var horizon_ms: TimeSpan
    var checkpoint_entries: Int64?
    var newcomer_trades: Int64?
    var newcomer_gpus: Int64?
  }

  var name: String
  var currency: String
  // swift-format-ignore: AlwaysUseLowerCamelCase
  var slot_seconds: Int64
  // swift-format-ignore: AlwaysUseLowerCamelCase
  var gpu_classes: [ClassDocument]
  var limits: LimitsDocument
  var bootstrap: [String]

  /// The longest text that describes a class, in bytes. Every table of the classes is as wide as the longest one.
  static let maximumTextBytes = 128
  /// The longest address in bytes: the longest host name, a colon and a port.
  static let maximumAddressBytes = 260

  /// The classes that the file lists.
  var classes: [GPUClass] {
    gpu_classes.map {
      GPUClass(
        id: $0.id, vendor: $0.vendor, model: $0.model, interface: $0.interface, vramMiB: $0.vram_mib,
        boardPowerWatts: $0.board_power_watts)
    }
  }

  static func decode<Value: Decodable>(_ type: Value.Type, from file: [UInt8]) throws(GenesisError) -> Value {
    do {
      return try JSONDecoder().decode(type, from: Data(file))
    } catch let error as GenesisError {
      throw error
    } catch {
      throw .malformed(GenesisError.describe(error))
    }
  }

  /// The format that a file declares.
  static func format(of file: [UInt8]) throws(GenesisError) -> GenesisFormat {
    struct Header: Decodable {
      var format: String
    }
    let declared = try decode(Header.self, from: file).format
    guard let format = GenesisFormat(rawValue: declared) else {
      let known = GenesisFormat.allCases.map { "\"\($0.rawValue)\"" }
      throw .field("format", value: "\"\(declared.excerpt)\"", allowed: known.joined(separator: " or "))
    }
    return format
  }

  static func isClassID(_ text: String) -> Bool {
    (1...32).contains(text.utf8.count) && text.utf8.allSatisfy { $0.isDigit || $0.isLowercaseLetter || $0 == 0x2D }
  }

  /// - Parameter classCounts: how many classes the file may list.
  func check(classCounts: ClosedRange<Int>) throws(GenesisError) {
    guard (1...64).contains(name.utf8.count) else {
      throw .field("name", value: "\"\(name.excerpt)\"", allowed: "1 to 64 bytes of text")
    }
    guard currency.utf8.count == 3, currency.utf8.allSatisfy({ (0x41...0x5A).contains($0) }) else {
      throw .field("currency", value: "\"\(currency.excerpt)\"", allowed: "three capital letters, such as USD")
    }
    try Self.check("slot_seconds", slot_seconds, 1...86_400)
    try checkClasses(counts: classCounts)
    try limits.check(slotMilliseconds: slot_seconds * 1000)
    guard bootstrap.count <= 64 else {
      throw .field("bootstrap", value: "\(bootstrap.count) addresses", allowed: "at most 64")
    }
    for address in bootstrap { try Self.check("bootstrap", address, maximumBytes: Self.maximumAddressBytes) }
  }

  private func checkClasses(counts: ClosedRange<Int>) throws(GenesisError) {
    guard counts.contains(gpu_classes.count) else {
      throw .field(
        "gpu_classes", value: "\(gpu_classes.count) classes", allowed: "\(counts.lowerBound) to \(counts.upperBound)")
    }
    var seen: Set<String> = []
    for gpuClass in gpu_classes {
      guard Self.isClassID(gpuClass.id) else {
        throw .field(
          "gpu_classes.id", value: "\"\(gpuClass.id.excerpt)\"",
          allowed: "1 to 32 lowercase letters, digits and hyphens")
      }
      guard seen.insert(gpuClass.id).inserted else {
        throw .field("gpu_classes.id", value: "\"\(gpuClass.id)\" twice", allowed: "each id once")
      }
      try Self.check("\(gpuClass.id).vendor", gpuClass.vendor, maximumBytes: Self.maximumTextBytes)
      try Self.check("\(gpuClass.id).model", gpuClass.model, maximumBytes: Self.maximumTextBytes)
      try Self.check("\(gpuClass.id).interface", gpuClass.interface, maximumBytes: Self.maximumTextBytes)
      try Self.check("\(gpuClass.id).vram_mib", gpuClass.vram_mib, 1...16_777_216)
      try Self.check("\(gpuClass.id).board_power_watts", gpuClass.board_power_watts, 1...100_000)
    }
  }

  private static func check(_ field: String, _ text: String, maximumBytes: Int) throws(GenesisError) {
    guard text.utf8.count <= maximumBytes else {
      throw .field(field, value: "\"\(text.excerpt)\"", allowed: "at most \(maximumBytes) bytes of text")
    }
  }

  static func check(_ field: String, _ value: Int64, _ allowed: ClosedRange<Int64>) throws(GenesisError) {
    guard allowed.contains(value) else {
      throw .field(field, value: String(value), allowed: "\(allowed.lowerBound) to \(allowed.upperBound)")
    }
  }
}

extension GenesisDocument.LimitsDocument {
  func check(slotMilliseconds: TimeSpan) throws(GenesisError) {
    try GenesisDocument.check("limits.skew_ms", skew_ms.milliseconds, 0...600_000)
    try GenesisDocument.check("limits.tick_ms", tick_ms.milliseconds, 100...3_600_000)
    try GenesisDocument.check("limits.proposal_ms", proposal_ms.milliseconds, 100...3_600_000)
    // Otherwise the feed of a maker whose clock is ahead could be past a trade's deadline before the trade is proposed.
    guard proposal_ms > skew_ms else {
      throw .field("limits.proposal_ms", value: String(proposal_ms), allowed: "more than limits.skew_ms, \(skew_ms)")
    }
    try GenesisDocument.check("limits.retry_ms", retry_ms.milliseconds, 0...86_400_000)
    try GenesisDocument.check("limits.operations_per_entry", operations_per_entry, 1...4096)
    // Two entries, which make an equivocation proof, must fit one transport frame together.
    try GenesisDocument.check("limits.entry_bytes", entry_bytes, 4096...32_600)
    try GenesisDocument.check("limits.entries_per_second", entries_per_second, 1...1_000_000)
    try GenesisDocument.check("limits.entry_burst", entry_burst, 1...10_000_000)
    try GenesisDocument.check("limits.open_orders_per_author", open_orders_per_author, 1...10_000_000)
    try GenesisDocument.check("limits.gpus_per_order", gpus_per_order, 1...1_000_000)
    try GenesisDocument.check("limits.price_micros", price_micros, 1...1_000_000_000_000)
    try checkGranularity()
    if let checkpoint_entries {
      try GenesisDocument.check("limits.checkpoint_entries", checkpoint_entries, 1...1_000_000_000)
    }
    if let newcomer_trades {
      try GenesisDocument.check("limits.newcomer_trades", newcomer_trades, 0...1_000_000)
    }
    if let newcomer_gpus {
      try GenesisDocument.check("limits.newcomer_gpus", newcomer_gpus, lot_gpus...1_000_000_000_000)
    }
    try GenesisDocument.check("limits.horizon_ms", horizon_ms.milliseconds, Int64(slotMilliseconds)...366 * 86_400_000)
    guard Price(micros: price_micros).total(gpus: gpus_per_order, seconds: horizon_ms / 1000 + 1) != nil else {
      throw .field(
        "limits", value: "a largest total of price_micros x gpus_per_order x horizon_ms past 2^63 micro-units",
        allowed: "limits whose largest total fits 63 bits")
    }
  }

  /// The largest size and the highest price must be ones that an order can have.
  private func checkGranularity() throws(GenesisError) {
    try GenesisDocument.check("limits.lot_gpus", lot_gpus, 1...gpus_per_order)
    guard gpus_per_order % lot_gpus == 0 else {
      throw .field(
        "limits.gpus_per_order", value: String(gpus_per_order), allowed: "a multiple of limits.lot_gpus, \(lot_gpus)")
    }
    try GenesisDocument.check("limits.price_tick_micros", price_tick_micros, 1...1_000_000_000)
    guard price_micros % price_tick_micros == 0 else {
      throw .field(
        "limits.price_micros", value: String(price_micros),
        allowed: "a multiple of limits.price_tick_micros, \(price_tick_micros)")
    }
  }

  var limits: GenesisLimits {
    GenesisLimits(
      skewMilliseconds: skew_ms, tickMilliseconds: tick_ms, proposalMilliseconds: proposal_ms,
      retryMilliseconds: retry_ms, operationsPerEntry: Int(operations_per_entry), entryBytes: Int(entry_bytes),
      entriesPerSecond: entries_per_second, entryBurst: entry_burst, openOrdersPerAuthor: Int(open_orders_per_author),
      gpusPerOrder: Int32(gpus_per_order), lotGPUs: Int32(lot_gpus), priceMicros: price_micros,
      priceTickMicros: price_tick_micros, horizonMilliseconds: horizon_ms,
      checkpointEntries: checkpoint_entries ?? GenesisLimits.defaultCheckpointEntries,
      newcomerTrades: newcomer_trades.map { Int($0) } ?? GenesisLimits.defaultNewcomerTrades,
      newcomerGPUs: newcomer_gpus ?? GenesisLimits.defaultNewcomerGPUs)
  }
}
