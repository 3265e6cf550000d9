import Market
import NodeCrypto

/// The single parts of an order.
extension OrderResolver {
  /// The error for a field that has none of the known names.
  func unknown(_ field: String, _ name: String, among known: [String]) -> OrderError {
    let near = NearestWord.question(for: name, among: known).map { " (\($0))" } ?? ""
    return .field(field, value: "\"\(name)\"\(near)", allowed: known.joined(separator: ", "))
  }

  // MARK: Times

  /// A start that is left out means now. A start within a slot is moved to the next one.
  func startSlot(_ startMs: Timestamp?) throws(OrderError) -> Slot {
    guard let startMs else { return genesis.slot(startingFrom: now) }
    let time = try time(startMs, "start_ms")
    guard time > now - genesis.slotMilliseconds else {
      throw .field(
        "start", value: "\(DurationText.brief(now - time)) ago",
        allowed: "now or later (the default is now)")
    }
    return genesis.slot(startingFrom: max(time, now))
  }

  func window(_ start: Slot, _ end: Slot) throws(OrderError) -> SlotRange {
    guard start < end else {
      throw .field(
        "end",
        value: start == end ? "at the start" : "\(genesis.span(ofSlots: start.index - end.index)) before the start",
        allowed: "at least \(genesis.span(ofSlots: 1)) after it")
    }
    return SlotRange(start: start, end: end)
  }

  /// Whole slots, rounded up, so that nobody gets less time than asked for.
  func slots(_ milliseconds: TimeSpan, _ name: String) throws(OrderError) -> Int64 {
    guard milliseconds > 0, milliseconds <= genesis.limits.horizonMilliseconds else {
      throw .field(
        name, value: DurationText.format(milliseconds),
        allowed:
          "\(genesis.span(ofSlots: 1)) to \(DurationText.format(genesis.limits.horizonMilliseconds))")
    }
    return (milliseconds + genesis.slotMilliseconds - 1) / genesis.slotMilliseconds
  }

  func minimumSlots(_ milliseconds: TimeSpan) throws(OrderError) -> Int64 { try slots(milliseconds, "minimum_ms") }

  func time(_ time: Timestamp, _ name: String) throws(OrderError) -> Timestamp {
    guard (0...Timestamp.maximum).contains(time) else {
      throw .field(name, value: "\(time)", allowed: "0 to \(Timestamp.maximum)")
    }
    return time
  }

  func expiry(_ expiryMs: Timestamp?, latest: Timestamp) throws(OrderError) -> Timestamp {
    guard let expiryMs else { return latest }
    return try time(expiryMs, "expiry_ms")
  }

  // MARK: GPUs

  func count(_ value: Int64, _ name: String) throws(OrderError) -> Int32 {
    guard let narrow = Int32(exactly: value), (1...genesis.limits.gpusPerOrder).contains(narrow) else {
      throw .field(name, value: "\(value)", allowed: "1 to \(genesis.limits.gpusPerOrder)")
    }
    return narrow
  }

  func minimumGPUs(_ value: Int64) throws(OrderError) -> Int32 { try count(value, "minimum_gpus") }

  func gpuClass(_ id: String) throws(OrderError) -> GPUClassIndex {
    if let index = genesis.gpuClass(named: id) { return index }
    throw unknown("GPU class", id, among: genesis.gpuClasses.map(\.id))
  }

  /// The classes of a bid: those named, or all of the network.
  func gpuClasses(_ ids: [String]) throws(OrderError) -> GPUClassList {
    let any = OrderRequest.anyClass
    if ids.contains(any), genesis.gpuClass(named: any) == nil {
      guard ids.count == 1 else {
        throw .invalid("\"\(any)\" cannot be combined with other GPU classes")
      }
      return GPUClassList(genesis.gpuClassIndices)
    }
    return GPUClassList(Set(try ids.map(gpuClass)).sorted())
  }

  // MARK: The machine and its provider

  /// `attributes` with the document's fields replaced.
  func attributes(
    _ document: AttributesDocument?, onto attributes: Attributes
  ) throws(OrderError) -> Attributes {
    guard let document else { return attributes }
    guard document.interruptionNoticeMs == nil else {
      throw .invalid("only standing offers sell interruptible hours; see `help standing`")
    }
    var out = attributes
    if let region = document.region { out.region = try Attribute.region.value(named: region) }
    if let interconnect = document.interconnect {
      out.interconnect = try Attribute.interconnect.value(named: interconnect)
    }
    if let driver = document.driver { out.driver = driver }
    for number in NumericAttribute.allCases {
      if let value = document[number] {
        out.numbers[number] = try figure(value, number.definition.attribute.field)
      }
    }
    // A newly stated attribute is declared, unless the document lists it as probed.
    for attribute in Attribute.allCases where document.states(attribute) { out.probed.remove(attribute) }
    if let probed = document.probed { out.probed = try attributeSet(probed, stated: out.stated) }
    return out
  }

  private func attributeSet(_ names: [String], stated: AttributeSet) throws(OrderError) -> AttributeSet {
    var out: AttributeSet = []
    for name in names {
      guard let attribute = Attribute.allCases.first(where: { $0.name == name }) else {
        throw unknown("probed", name, among: Attribute.allCases.map(\.name))
      }
      guard stated.contains(attribute) else {
        throw .invalid("probed lists \"\(name)\", but the offer does not set that attribute")
      }
      out.insert(attribute)
    }
    return out
  }

  /// `requirements` with the document's fields replaced.
  func requirements(
    _ document: RequirementsDocument?, onto requirements: Requirements
  ) throws(OrderError) -> Requirements {
    guard let document else { return requirements }
    var out = requirements.demands
    if let regions = document.regions { out.regions = Set(try regions.map(Attribute.region.value(named:))).sorted() }
    if let interconnect = document.interconnect {
      out.interconnect = try Attribute.interconnect.value(named: interconnect)
    }
    for number in NumericAttribute.allCases {
      if let value = document[number] { out.numbers[number] = try figure(value, number.definition.demandField) }
    }
    if let probedOnly = document.probedOnly { out.probedOnly = probedOnly }
    if document.providers?.isEmpty == false, document.excludedProviders?.isEmpty == false {
      throw .invalid("give either providers or excluded_providers, not both")
    }
    if let providers = document.providers { out.providers = try resolve(providers, "providers") }
    if let excluded = document.excludedProviders {
      out.excludedProviders = try resolve(excluded, "excluded_providers")
    }
    if let trades = document.minimumSettledTrades {
      out.minimumSettledTrades = try figure(trades, "minimum_settled_trades")
    }
    if let percent = document.maximumFailurePercent {
      guard (0...100).contains(percent) else {
        throw .field("maximum_failure_percent", value: "\(percent)", allowed: "0 to 100")
      }
      out.maximumFailurePercent = UInt32(percent)
    }
    out.minimumNotice = try minimumNotice(document, present: out.minimumNotice)
    return Requirements(out)
  }

  private func minimumNotice(_ document: RequirementsDocument, present: InterruptionNotice?) throws(OrderError)
    -> InterruptionNotice?
  {
    guard document.interruptible ?? (present != nil) else {
      guard document.minimumNoticeMs == nil else { throw .invalid("minimum_notice_ms needs interruptible") }
      return nil
    }
    let shortest = InterruptionNotice.shortestMilliseconds(slotMilliseconds: genesis.slotMilliseconds)
    let milliseconds = document.minimumNoticeMs ?? present?.duration ?? shortest
    guard let notice = InterruptionNotice(milliseconds: milliseconds) else {
      let allowed = "whole seconds from 1000 to \(InterruptionNotice.longestMilliseconds)"
      throw .field("minimum_notice_ms", value: "\(milliseconds)", allowed: allowed)
    }
    return notice
  }

  private func figure(_ value: Int64, _ name: String) throws(OrderError) -> UInt32 {
    guard let narrow = UInt32(exactly: value), narrow > 0 else {
      throw .field(name, value: "\(value)", allowed: "1 to \(UInt32.max)")
    }
    return narrow
  }

  // MARK: Nodes

  /// The nodes named by ids or their first digits, ascending and without repetition.
  private func resolve(_ names: [String], _ field: String) throws(OrderError) -> [NodeID] {
    Set(try names.map { name throws(OrderError) in try node(name, field) }).sorted()
  }

  private func node(_ name: String, _ field: String) throws(OrderError) -> NodeID {
    // A whole id may belong to a node that is not known here yet.
    if let id = NodeID(hex: name) { return id }
    guard let prefix = IdentifierPrefix(name) else {
      throw .field(
        field, value: "\"\(name)\"",
        allowed: "node ids, or their first \(IdentifierPrefix.shortest) or more hexadecimal digits")
    }
    let found = nodes.filter { prefix.matches($0) }
    switch found.count {
    case 1: return found[0]
    case 0:
      throw .invalid("\(field): no known node's id starts with \"\(name)\"; check it, or give all 64 digits")
    default:
      let shown = found.prefix(3).map { $0.short(16) }.joined(separator: ", ")
      throw .invalid("\(field): \"\(name)\" matches \(found.count) nodes (\(shown)); give more digits")
    }
  }
}
