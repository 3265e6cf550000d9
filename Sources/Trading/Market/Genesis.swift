import NodeCrypto

/// A standard grade of GPU. Orders name a class, not a machine.
public struct GPUClass: Hashable, Sendable {
  /// The class's id, such as `h100-sxm-80g`: lowercase letters, digits and hyphens.
  public let id: String
  /// Who makes the GPU.
  public let vendor: String
  /// The maker's model name.
  public let model: String
  /// How the board is attached: `SXM`, `PCIe`, …
  public let interface: String
  /// Video memory of one GPU in MiB.
  public let vramMiB: Int64
  /// What one board may draw, in watts.
  public let boardPowerWatts: Int64
}

/// The limits that a genesis file sets, the same for every node of the network.
public struct GenesisLimits: Hashable, Sendable {
  /// How far an entry's time may be ahead of a node's clock before it waits, in milliseconds.
  public let skewMilliseconds: TimeSpan
  /// The unit of ``Liveness``, in milliseconds.
  public let tickMilliseconds: TimeSpan
  /// How long after its proposal a trade can still be accepted, in milliseconds.
  public let proposalMilliseconds: TimeSpan
  /// How long a taker leaves a counter-order alone after a failed attempt, in milliseconds.
  public let retryMilliseconds: TimeSpan
  /// The most operations in one entry.
  public let operationsPerEntry: Int
  /// The longest entry in bytes.
  public let entryBytes: Int
  /// The sustained rate of entries in one feed, by the entries' own times.
  public let entriesPerSecond: Int64
  /// The most entries in one feed at one moment, by the entries' own times.
  public let entryBurst: Int64
  /// The most orders of one author that are neither cancelled nor expired.
  public let openOrdersPerAuthor: Int
  /// The most GPUs in one order.
  public let gpusPerOrder: Int32
  /// Every order's GPUs and smallest piece are a multiple of this.
  public let lotGPUs: Int32
  /// The highest price in micro-units per GPU-hour.
  public let priceMicros: Int64
  /// Every price is a multiple of this, in micro-units per GPU-hour.
  public let priceTickMicros: Int64
  /// How far past the entry's time a delivery window may reach, in milliseconds.
  public let horizonMilliseconds: TimeSpan
  /// After how many entries an author restates in a checkpoint what its entries add up to.
  public var checkpointEntries: Int64 = Self.defaultCheckpointEntries

  /// An author with fewer settled trades in its own feed is a newcomer; with 0 there are no newcomers.
  public var newcomerTrades: Int = Self.defaultNewcomerTrades
  /// The most GPUs in a newcomer's live orders, offers and bids together. What has been traded of them counts too.
  public var newcomerGPUs: Int64 = Self.defaultNewcomerGPUs

  /// ``newcomerTrades`` where the genesis file has none: ten trades show that an identity delivers or pays.
  public static let defaultNewcomerTrades = 10
  /// ``newcomerGPUs`` where the genesis file has none: a new data centre of 512 machines with eight GPUs each can offer
  /// all of them at once.
  public static let defaultNewcomerGPUs: Int64 = 4096

  /// ``checkpointEntries`` where the genesis file has none.
  public static let defaultCheckpointEntries: Int64 = 10_000

  /// Three ticks in milliseconds. A node that has been cut off for this long no longer knows the market.
  public var staleMilliseconds: TimeSpan { 3 * tickMilliseconds }
}

/// A market as its genesis file defines it. Whether an entry is valid depends on this and the feeds alone.
public struct Genesis: Sendable {
  /// The largest genesis file in bytes.
  public static let maximumFileBytes = 1 << 20

  /// The file's format.
  public let format: GenesisFormat
  /// The BLAKE2b-256 of the file's exact bytes or, from the second format on, of the canonical form of its rules.
  public let networkID: NetworkID
  /// The file's exact bytes.
  public let file: [UInt8]
  /// The network's name, for people.
  public let name: String
  /// The currency's code, such as `USD`. Money is in its millionths.
  public let currency: String
  /// The length of a slot in milliseconds.
  public let slotMilliseconds: TimeSpan
  public let limits: GenesisLimits
  /// Addresses (`host:port`) of nodes that a newcomer dials first.
  public let bootstrap: [String]

  /// The later version that this node plays; nil outside of simulations.
  package var dialect: (any Dialect)?

  let classTable: GPUClassTable

  /// Reads a genesis file of any format.
  ///
  /// - Parameters:
  ///   - file: the file's exact bytes.
  ///   - catalogueSize: how many classes of the ``GPUCatalogue`` to know. Fewer than all is what an older version knows.
  /// - Throws: ``GenesisError`` naming the field, its value and what is allowed.
  public init(file: [UInt8], catalogueSize: Int = .max) throws(GenesisError) {
    guard file.count <= Self.maximumFileBytes else {
      throw .field("file", value: "\(file.count) bytes", allowed: "at most \(Self.maximumFileBytes) bytes")
    }
    format = try GenesisDocument.format(of: file)
    let document: GenesisDocument
    switch format {
    case .v1:
      document = try GenesisDocument.decode(GenesisDocument.self, from: file)
      try document.check(classCounts: 1...1024)
      networkID = Blake2b.hash(file)
      classTable = GPUClassTable(catalogue: [], listed: document.classes, firstListed: 0)
    case .v2, .v3:
      let rules = try GenesisRules(file: file, format: format)
      document = rules.document
      networkID = Blake2b.hash(rules.canonicalForm)
      let catalogue = Array(GPUCatalogue.classes.prefix(catalogueSize))
      classTable = GPUClassTable(catalogue: catalogue, listed: document.classes, firstListed: GPUCatalogue.capacity)
    }
    self.file = file
    name = document.name
    currency = document.currency
    slotMilliseconds = document.slot_seconds * 1000
    limits = document.limits.limits
    bootstrap = document.bootstrap
  }

  /// A new market with the default limits.
  ///
  /// - Parameters:
  ///   - nonce: 16 random bytes, which distinguish it from other markets with the same name.
  ///   - currency: nil for the default.
  ///   - slotSeconds: nil for the default.
  ///   - bootstrap: the address of its first node.
  /// - Throws: ``GenesisError`` naming the field, its value and what is allowed.
  public init(
    name: String, nonce: [UInt8], currency: String?, slotSeconds: Int64?, bootstrap: String
  ) throws(GenesisError) {
    try GenesisRules.checkText(name, "name")
    try GenesisRules.checkText(currency ?? "", "currency")
    let text = """
      {
        "format": "\(GenesisFormat.v3.rawValue)",
        "name": \(GenesisRules.quoted(name)),
        "nonce": "\(Hex.encode(nonce))",
        "currency": \(GenesisRules.quoted(currency ?? GenesisRules.defaultCurrency)),
        "slot_seconds": \(slotSeconds ?? GenesisRules.defaultSlotSeconds),
        "bootstrap": [\(GenesisRules.quoted(bootstrap))]
      }

      """
    try self.init(file: Array(text.utf8))
  }

  /// When members show that they are alive.
  public var liveness: Liveness { Liveness(limits: limits) }

  /// The slot in which `time` lies.
  public func slot(containing time: Timestamp) -> Slot { Slot(time.sinceEpoch / slotMilliseconds) }

  /// The first slot that starts at or after `time`.
  public func slot(startingFrom time: Timestamp) -> Slot {
    Slot((time + slotMilliseconds - 1) / slotMilliseconds)
  }

  /// The moment at which `slot` starts.
  public func start(of slot: Slot) -> Timestamp { .zero + slotMilliseconds * slot.index }

  /// The slot that starts exactly at `time`; nil when none does.
  public func slot(at time: Timestamp) -> Slot? {
    time.sinceEpoch.isMultiple(of: slotMilliseconds) ? slot(containing: time) : nil
  }

  /// How many slots `milliseconds` are; nil when it is no whole number.
  public func slots(in milliseconds: TimeSpan) -> Int64? {
    milliseconds % slotMilliseconds == 0 ? milliseconds / slotMilliseconds : nil
  }

  /// What `gpus` GPUs cost for `slots` slots at `price`; nil on overflow, which the limits rule out.
  public func total(_ price: Price, gpus: Int32, slots: Int64) -> Amount? {
    price.total(gpus: Int64(gpus), seconds: slots * (slotMilliseconds.seconds))
  }
}

/// Why a genesis file is refused.
public enum GenesisError: FieldError, Equatable, CustomStringConvertible {
  /// It is not a JSON document of the expected shape.
  case malformed(String)
  /// A field has a value that is not allowed.
  case invalidValue(InvalidValue)

  public var description: String {
    switch self {
    case .malformed(let why): "network file: \(why)"
    case .invalidValue(let value): "network file: \(value)"
    }
  }

  static func describe(_ error: any Error) -> String {
    func path(_ context: DecodingError.Context) -> String {
      let names = context.codingPath.map { $0.intValue.map { "[\($0)]" } ?? $0.stringValue }
      return names.isEmpty ? "the document" : names.joined(separator: ".")
    }
    switch error as? DecodingError {
    case .keyNotFound(let key, let context)?: return "\(path(context)) is missing the field \(key.stringValue)"
    case .typeMismatch(let type, let context)?:
      return "\(path(context)) must be \(DecodingError.words(for: type))"
    case .valueNotFound(let type, let context)?:
      return "\(path(context)) must be \(DecodingError.words(for: type)), not null"
    case .dataCorrupted(let context)? where !context.codingPath.isEmpty:
      return "\(path(context)): \(context.debugDescription.excerpt)"
    default: return "it is not valid JSON, or has a number that is not a whole number"
    }
  }
}
