import Market
import NodeAPI

extension CommandParser {
  /// Reads the clauses of an order up to the end of the line.
  func clauses(_ form: OrderForm, _ reader: inout WordReader) throws(CommandError) -> OrderClauses {
    var clauses = OrderClauses()
    while !reader.isAtEnd { try clause(form, &reader, &clauses) }
    return try completing(clauses, in: form, reader)
  }

  /// The clauses of a whole line, if they fit together.
  func completing(_ read: OrderClauses, in form: OrderForm, _ reader: WordReader) throws(CommandError) -> OrderClauses {
    var clauses = read
    clauses.endWithWeek(in: form)
    if let conflict = clauses.conflict(in: form) { throw reader.failure(conflict.reason, at: conflict.position) }
    for clause in clauses.inOrder {
      guard let companion = clause.companion, !clauses.has(companion) else { continue }
      throw reader.failure(.alone(clause.word, with: companion.word), at: clauses.positions[clause] ?? 0)
    }
    return clauses
  }

  func clause(
    _ form: OrderForm, _ reader: inout WordReader, _ clauses: inout OrderClauses
  ) throws(CommandError) {
    if !clauses.has(.from), let week = reader.week() {
      _ = clauses.note(.from, at: week.start.position)
      clauses.start = week.start
      clauses.weekEnd = week.end
      return
    }
    if !clauses.has(.from), reader.isAtDay {
      _ = clauses.note(.from, at: reader.position)
      clauses.start = try reader.time()
      return
    }
    reader.separate(/@/)
    let word = try reader.next("an order option")
    let position = reader.position - 1
    guard var clause = OrderClause(word: word.lowercased()), clause.isAllowed(in: form) else {
      if let why = OrderClause(word: word.lowercased())?.misplacement(in: form) {
        throw reader.failure(.misplaced(word, in: why))
      }
      throw reader.failure(.unknownWord(word, allowed: OrderClause.allowed(in: form).map(\.word)))
    }
    if clause == .attribute(.region), reader.accept(OrderClause.pieces.word) { clause = .pieces }
    guard clauses.note(clause, at: position) else { throw reader.failure(.repeated(word)) }
    // `at least` and `at most` may be left out.
    if let bound = clause.bound, reader.accept("at") { _ = try reader.expect(bound) }
    switch clause {
    case .for: clauses.durationMs = try reader.duration()
    case .within: clauses.withinMs = try reader.duration()
    case .lease: clauses.minimumMs = try reader.duration()
    case .from: clauses.start = if let week = reader.week() { week.start } else { try reader.time() }
    case .until, .through, .by: clauses.end = try reader.time()
    case .expires: clauses.expiry = try expiry(&reader)
    case .split, .apart, .coLocated, .allOrNone, .probed, .gtc, .ioc, .fok, .postOnly, .partialMarket, .interruptible:
      break
    case .gpus: clauses.gpus = try reader.number("number of GPUs", in: 1...Int64.max)
    case .class: clauses.gpuClasses = try gpuClasses(form, &reader)
    case .at where form == .amend && reader.upcoming?.hasSuffix("%") == true:
      clauses.priceChange = try reader.value("change of the price", allowed: "a percentage with a sign, such as +5%") {
        word in
        guard let match = word.wholeMatch(of: /([+-])(.+)%/), let size = TypedNumber.micros(match.2) else { return nil }
        return match.1 == "-" ? -size : size
      }
    case .at: clauses.priceMicros = try price(&reader)
    case .pieces:
      _ = try reader.expect("of")
      clauses.minimumGpus = try reader.number("piece", in: 1...Int64.max)
    case .attribute(.region): clauses.regions = try regions(form, &reader)
    case .attribute(.interconnect):
      clauses.interconnect = try named(try reader.next("a name such as nvlink"), .interconnect, reader)
    case .attribute(.driver): clauses.driver = try reader.next("a version such as 550.54")
    case .attribute(.number(let number)): clauses.numbers[number] = try value(of: number, &reader)
    case .figure(let figure):
      let demand = try reader.value(figure.word, allowed: figure.allowed) { MachineDemand(figure, atLeast: $0) }
      clauses.machine = clauses.machine.combined(with: demand)
    case .providers: clauses.providers = try nodes(&reader)
    case .notProviders: clauses.excludedProviders = try nodes(&reader)
    case .trades: clauses.settledTrades = try reader.number("number of trades", in: 1...Int64(UInt32.max))
    case .failures: clauses.failurePercent = try percent(&reader)
    case .without: clauses.removed = try removals(&reader)
    }
  }

  private func expiry(_ reader: inout WordReader) throws(CommandError) -> TypedTime {
    if try reader.expect("in", "at") == "at" { return try reader.time() }
    let position = reader.position
    let span = try reader.duration()
    return TypedTime(expression: .fromNow(milliseconds: span), text: reader.words[position], position: position)
  }

  /// The value of an attribute that the last word names.
  private func named(_ word: String, _ attribute: Attribute, _ reader: WordReader) throws(CommandError) -> String {
    do throws(OrderError) {
      return try attribute.value(named: word)
    } catch {
      switch error {
      case .invalidValue(let invalid):
        throw reader.failure(.notAllowed(name: invalid.name, value: word, allowed: invalid.allowed))
      case .invalid(let explanation):
        throw reader.failure(.invalid(explanation))
      }
    }
  }

  /// Reads regions. An amend may name several, since it may be for a bid.
  private func regions(_ form: OrderForm, _ reader: inout WordReader) throws(CommandError) -> [String] {
    try reader.distinctList("a region such as EU or EU-FR") { (word, isFirst, reader) throws(CommandError) in
      let region = try named(word, .region, reader)
      guard form != .offer || isFirst else { throw reader.failure(.invalid("an offer can have only one region")) }
      return region
    }
  }

  private func value(
    of attribute: NumericAttribute, _ reader: inout WordReader
  ) throws(CommandError) -> Int64 {
    let quantity = attribute.definition.quantity
    guard case .mebibytes = attribute.definition.unit else {
      return try reader.number(quantity, in: 1...Int64(UInt32.max))
    }
    return try reader.value(quantity, expecting: "an amount of memory such as 80g", allowed: MemoryText.allowed) {
      guard let mebibytes = MemoryText.parse($0), mebibytes <= Int64(UInt32.max) else { return nil }
      return mebibytes
    }
  }

  /// Reads node ids or their first digits.
  private func nodes(_ reader: inout WordReader) throws(CommandError) -> [String] {
    let nodes = try reader.distinctList("a node's id") { (word, _, reader) throws(CommandError) in
      try identifier(word, name: "node's id", reader)
    }
    guard !nodes.isEmpty else {
      throw reader.failure(.notAllowed(name: "node's id", value: ",", allowed: Self.identifierForms))
    }
    return nodes
  }

  /// Reads a whole number of percent; the sign may be left out.
  private func percent(_ reader: inout WordReader) throws(CommandError) -> Int64 {
    let allowed = "a whole percentage from 0% to 100%"
    return try reader.value("failure rate", expecting: "a failure rate such as 5%", allowed: allowed) { word in
      let digits = word.hasSuffix("%") ? word.dropLast() : word[...]
      guard digits.isDigits, let percent = Int64(digits), percent <= 100 else { return nil }
      return percent
    }
  }

  /// Reads what an amend takes out of an order.
  private func removals(_ reader: inout WordReader) throws(CommandError) -> [String] {
    let allowed = AmendDraft.removable.map(\.word)
    return try reader.distinctList("the option to remove") { (word, _, reader) throws(CommandError) in
      let name = OrderClause.canonical(word.lowercased())
      guard allowed.contains(name) else { throw reader.failure(.unknownWord(word, allowed: allowed)) }
      return name
    }
  }
}
