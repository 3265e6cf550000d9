import Market

/// What the Tab key offers for the line up to the cursor.
public struct CommandCompletion: Sendable {
  /// The ids of the network's classes.
  public var gpuClasses: [String]
  /// The ids of this node's open orders, as short as the tables show them.
  public var ownOrders: [String]
  /// The names of this node's leases that are not over.
  public var leases: [String]

  /// Completion among the given classes, orders and leases.
  public init(gpuClasses: [String] = [], ownOrders: [String] = [], leases: [String] = []) {
    self.gpuClasses = gpuClasses
    self.ownOrders = ownOrders
    self.leases = leases
  }

  /// How many digits of an order's id are offered.
  private static let orderDigits = 10

  /// Completion among the given classes, the open ones of `orders`, and the leases that are not over.
  public init(gpuClasses: [String], orders: [OrderDocument], leases: [LeaseDocument] = []) {
    self.init(gpuClasses: gpuClasses)
    for order in orders { note(order) }
    for lease in leases { note(lease) }
  }

  /// Adds an own order while it is open, and removes it afterwards.
  public mutating func note(_ order: OrderDocument) {
    let id = String(order.id.prefix(Self.orderDigits))
    guard order.state == "open" else { return ownOrders.removeAll { $0 == id } }
    if !ownOrders.contains(id) { ownOrders.append(id) }
  }

  /// Adds a lease until it is over, and removes it then.
  public mutating func note(_ lease: LeaseDocument) {
    guard !lease.isOver else { return leases.removeAll { $0 == lease.name } }
    if !leases.contains(lease.name) { leases.append(lease.name) }
  }

  /// The word that is being typed, and what it may become.
  public struct Candidates: Equatable, Sendable {
    /// The text between the last blank or comma and the cursor.
    public let typed: String
    /// The allowed words that begin with it.
    public let words: [String]

    /// The longest beginning that all the words share.
    public var commonPrefix: String {
      guard let first = words.first else { return typed }
      return words.dropFirst().reduce(first) { $0.commonPrefix(with: $1) }
    }
  }

  /// What the text before the cursor may become.
  public func candidates(before cursor: String) -> Candidates {
    var words = cursor.split(separator: " ", omittingEmptySubsequences: true).map { $0.lowercased() }
    var typed = cursor.last.map { $0 == " " } ?? true ? "" : words.removeLast()
    if let comma = typed.lastIndex(of: ",") { typed = String(typed[typed.index(after: comma)...]) }
    let allowed = following(words)
    return Candidates(typed: typed, words: allowed.filter { $0.hasPrefix(typed) })
  }

  /// The words that may follow `words`, which are complete.
  private func following(_ words: [String]) -> [String] {
    guard let first = words.first else { return CommandName.allCases.map(\.rawValue) }
    guard let command = CommandName(word: first) else { return [] }
    let isFirstArgument = words.count == 1
    switch command {
    case .offer: return inOrder(.offer, words)
    case .bid: return inOrder(.bid, words)
    case .quote: return inOrder(.quote, words)
    case .amend: return isFirstArgument ? ownOrders : parts(.amend, words[2...])
    case .depth: return isFirstArgument ? gpuClasses : twoParts(["for", "gpus"], words[2...])
    case .candles: return isFirstArgument ? gpuClasses : twoParts(["for", "every"], words[2...])
    case .cancel, .why: return isFirstArgument ? ownOrders : []
    case .book: return isFirstArgument ? gpuClasses : words.count == 2 ? ["top"] : []
    case .lease: return isFirstArgument ? leases : inSetup(words[2...])
    case .extend: return isFirstArgument ? leases : twoParts(["by", "at"], words[2...])
    case .end: return isFirstArgument ? leases : []
    case .orders, .trades, .receipts, .leases: return isFirstArgument ? ["all"] : []
    case .watch:
      return isFirstArgument ? CommandName.watchable.map(\.rawValue) : following(Array(words.dropFirst()))
    case .help: return isFirstArgument ? CommandName.allCases.map(\.rawValue) : []
    case .standing:
      guard isFirstArgument else { return twoParts(StandingOfferDocument.parts.dropFirst().map(\.word), words[2...]) }
      return ["all", "why", "remove", "power", "idle", "reload"] + gpuClasses
    case .shed: return isFirstArgument ? ["now", "for", "off"] : []
    case .pay, .paid: return isFirstArgument ? [] : MoneyCommand.parts
    case .accounts, .confirm, .decline, .correct, .earnings: return []
    case .index, .record, .verify, .proofs, .peers, .status, .classes, .devices, .stop, .quit: return []
    }
  }

  private func inOrder(_ form: OrderForm, _ words: [String]) -> [String] {
    let classes = form == .offer ? gpuClasses : gpuClasses + [OrderRequest.anyClass]
    if form == .offer, words.dropFirst().first == HardwareOffer.word { return inHardwareOffer(words.dropFirst(2)) }
    switch words.count {
    case 1: return form == .offer ? [HardwareOffer.word] : []
    case 2: return classes
    default: break
    }
    guard let classesEnd = words.indices.dropFirst(2).first(where: { !words[$0].hasSuffix(",") }) else {
      return gpuClasses
    }
    let behind = words[(classesEnd + 1)...]
    guard behind.first == "at" else {
      guard form == .quote else { return ["at"] }
      return behind.isEmpty ? ["at"] + parts(form, behind) : parts(form, behind)
    }
    return behind.count == 1 ? [] : parts(form, behind.dropFirst(2))
  }

  /// The words that may follow `words`, which come after `offer from-hardware`.
  private func inHardwareOffer(_ words: ArraySlice<String>) -> [String] {
    let named = words.prefix(2).prefix { $0 != "at" }
    let behind = words.dropFirst(named.count)
    guard behind.first == "at" else { return behind.isEmpty ? (named.count < 2 ? gpuClasses : []) + ["at"] : [] }
    return behind.count == 1 ? [] : parts(.offer, behind.dropFirst(2))
  }

  /// The words that may follow `words`, which are clauses of an order.
  private func parts(_ form: OrderForm, _ words: ArraySlice<String>) -> [String] {
    let last = words.last ?? ""
    let before = words.dropLast().last.flatMap(OrderClause.init(word:))
    if last == "at", let bound = before?.bound { return [bound] }
    if ["of", "least", "most"].contains(last) || (before == .expires && ["in", "at"].contains(last)) { return [] }
    if last.hasSuffix(",") { return continuation(of: words.last { OrderClause(word: $0) != nil }) }
    if let clause = OrderClause(word: last), !clause.isFlag { return continuation(of: clause.word) }
    return OrderClause.allowed(in: form).filter { clause in
      !words.contains(clause.word) && !clause.conflicts(with: words, in: form)
        && (clause.companion.map { words.contains($0.word) } ?? true)
    }.map(\.word)
  }

  private func continuation(of word: String?) -> [String] {
    guard let clause = word.flatMap(OrderClause.init(word:)) else { return [] }
    return clause == .class ? gpuClasses + [OrderRequest.anyClass] : clause.continuation
  }

  /// The words that may follow `words`, which come after `lease LEASE`.
  private func inSetup(_ words: ArraySlice<String>) -> [String] {
    guard let last = words.last else {
      return SetupDraft.Part.allCases.map(\.rawValue) + LeaseWord.all
    }
    if last == SetupDraft.Part.template.rawValue { return LeaseTemplate.allCases.map(\.rawValue) }
    if last == SetupDraft.Part.without.rawValue { return SetupDraft.removable }
    let isValue = SetupDraft.Part(rawValue: last) != nil || LeaseWord.all.contains(words.first ?? "")
    return isValue ? [] : SetupDraft.Part.allCases.map(\.rawValue)
  }

  /// The clauses that may still follow.
  private func twoParts(_ allowed: [String], _ words: ArraySlice<String>) -> [String] {
    words.last.map(allowed.contains) == true ? [] : allowed.filter { !words.contains($0) }
  }
}
