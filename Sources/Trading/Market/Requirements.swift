import NodeCrypto

/// What a bid demands of the machine and of its provider. An empty list or text, a zero or nil demands nothing; an offer
/// that says nothing of a demanded attribute does not meet the demand.
///
/// Most bids demand nothing: then no memory is allocated.
@dynamicMemberLookup
public struct Requirements: Hashable, Sendable {
  /// The single demands.
  public struct Demands: Hashable, Sendable {
    /// Acceptable regions, ascending and distinct; `EU` accepts `EU-FR`.
    public var regions: [String] = []
    public var interconnect = ""
    /// The least or the most that a number may be, as its ``NumericDefinition/bound`` says.
    public var numbers = NumericValues()
    /// Whether each demanded attribute must be one that the provider's node read from the machine.
    public var probedOnly = false
    /// The only acceptable providers, ascending and distinct; empty accepts all.
    public var providers: [NodeID] = []
    /// Providers that are not acceptable, ascending and distinct.
    public var excludedProviders: [NodeID] = []
    /// The fewest settled trades in the provider's public record.
    public var minimumSettledTrades: UInt32 = 0
    /// The highest failure rate in the provider's public record, in percent.
    public var maximumFailurePercent: UInt32?
    /// The shortest acceptable notice before an interruption; nil in a bid for firm hours.
    public var minimumNotice: InterruptionNotice?

    /// Demands nothing.
    public init() {}
  }

  private final class Box: Sendable {
    let demands: Demands
    init(_ demands: Demands) { self.demands = demands }
  }

  private var box: Box?

  /// The single demands.
  public var demands: Demands {
    get { box?.demands ?? Demands() }
    set { box = newValue == Demands() ? nil : Box(newValue) }
  }

  public subscript<Value>(dynamicMember path: WritableKeyPath<Demands, Value>) -> Value {
    get { demands[keyPath: path] }
    set { demands[keyPath: path] = newValue }
  }

  /// Requirements that demand nothing.
  public init() { box = nil }

  /// Requirements with the given demands.
  public init(_ demands: Demands) { self.demands = demands }

  /// Requirements of the machine; each left out demands nothing.
  public init(regions: [String] = [], interconnect: String = "", numbers: NumericValues = NumericValues()) {
    var demands = Demands()
    demands.regions = regions
    demands.interconnect = interconnect
    demands.numbers = numbers
    self.init(demands)
  }

  /// Whether nothing is demanded. O(1).
  public var isEmpty: Bool { box == nil }

  /// Whether firm or interruptible hours are wanted.
  public var tier: Tier { Tier(box?.demands.minimumNotice) }

  /// The first demand, in the order of ``Demand/allCases``, that a provider or its machine does not meet; nil when all
  /// are met.
  ///
  /// - Parameters:
  ///   - attributes: what the offer says of the machine.
  ///   - classVRAMMiB: the video memory of the offer's class, which counts when the offer states none; 0 when unknown.
  ///   - provider: the offer's owner.
  ///   - predecessors: who took over from whom; a list that names a key also names the keys that took over from it.
  ///   - record: the provider's public record, asked for only when it matters.
  /// - Complexity: O(regions + log of the lists' lengths).
  public func firstUnmet(
    by attributes: Attributes, classVRAMMiB: UInt32, provider: NodeID, predecessors: Predecessors = Predecessors(),
    record: () -> PublicRecord
  ) -> Demand? {
    guard let demands = box?.demands else { return attributes.notice == nil ? nil : .interruptible }
    var numbers = attributes.numbers
    if numbers[.vram] == 0 { numbers[.vram] = classVRAMMiB }
    for attribute in Attribute.inCheckingOrder {
      let isMet =
        switch attribute {
        case .region: demands.acceptsRegion(attributes.region)
        case .interconnect: demands.interconnect.isEmpty || demands.interconnect == attributes.interconnect
        case .driver: true
        case .number(let number): number.accepts(numbers[number], limit: demands.numbers[number])
        }
      if !isMet { return .attribute(attribute) }
    }
    if demands.probedOnly, !demands.attributes.isSubset(of: attributes.probed) { return .probed }
    if !demands.acceptsProvider(provider, predecessors: predecessors) { return .provider }
    if demands.demandsRecord, !demands.accepts(record()) { return .record }
    return demands.accepts(attributes.notice) ? nil : .interruptible
  }

  /// Equal demands.
  public static func == (left: Self, right: Self) -> Bool {
    left.box === right.box || left.demands == right.demands
  }

  /// Feeds the demands to `hasher`.
  public func hash(into hasher: inout Hasher) { hasher.combine(demands) }
}

extension Requirements {
  /// One kind of demand.
  public enum Demand: Hashable, Sendable {
    /// What the offer states of its machine.
    case attribute(Attribute)
    /// Attributes that were probed, not declared.
    case probed
    /// An acceptable provider.
    case provider
    /// A good enough public record.
    case record
    /// Firm hours, or interruptible ones with enough notice.
    case interruptible
  }
}

extension Requirements.Demand: CaseIterable {
  /// In the order in which they are checked.
  public static let allCases: [Self] =
    Attribute.inCheckingOrder.filter { $0.definition.demanded != nil }.map(attribute) + [
      .probed, .provider, .record, .interruptible,
    ]

  /// Its name among the reasons why an order has not traded.
  public var name: String {
    switch self {
    case .attribute(let attribute): attribute.name
    case .probed: "probed"
    case .provider: "provider"
    case .record: "record"
    case .interruptible: "interruptible"
    }
  }
}

extension Requirements.Demands {
  /// Whether the region of an offer is acceptable.
  public func acceptsRegion(_ region: String) -> Bool {
    regions.isEmpty || regions.contains { $0 == region || region.hasPrefix($0 + "-") }
  }

  /// Whether an offer's owner is acceptable. A list that names a key also names the keys that took over from it.
  public func acceptsProvider(_ provider: NodeID, predecessors: Predecessors) -> Bool {
    if providers.isEmpty, excludedProviders.isEmpty { return true }
    let names = predecessors.names(of: provider)
    return (providers.isEmpty || names.contains { providers.contains($0) })
      && !names.contains { excludedProviders.contains($0) }
  }

  /// Whether the bid demands anything of the provider's public record.
  public var demandsRecord: Bool { minimumSettledTrades > 0 || maximumFailurePercent != nil }

  /// Whether a provider's public record is good enough.
  public func accepts(_ record: PublicRecord) -> Bool {
    record.settled >= minimumSettledTrades
      && maximumFailurePercent.map { record.failsAtMost(percent: $0) } ?? true
  }

  fileprivate func accepts(_ notice: InterruptionNotice?) -> Bool {
    guard let notice, let minimumNotice else { return notice == minimumNotice }
    return notice.duration >= minimumNotice.duration
  }

  /// The attributes that are demanded.
  public var attributes: AttributeSet { AttributeSet(Attribute.allCases.lazy.filter(states)) }

  /// Whether something is demanded of `attribute`.
  private func states(_ attribute: Attribute) -> Bool {
    switch attribute {
    case .region: !regions.isEmpty
    case .interconnect: !interconnect.isEmpty
    case .driver: false
    case .number(let number): numbers[number] != 0
    }
  }

  /// Demands nothing of `attribute` any longer.
  public mutating func drop(_ attribute: Attribute) {
    switch attribute {
    case .region: regions = []
    case .interconnect: interconnect = ""
    case .driver: break
    case .number(let number): numbers[number] = 0
    }
  }
}
