import Market
import NodeAPI

extension CommandParser {
  /// Reads an offer that names its GPUs, or one `from-hardware` that takes them from the machine. The command line's
  /// option `--from-hardware` means the same.
  func offer(_ reader: inout WordReader) throws(CommandError) -> TradingCommand {
    guard reader.accept(HardwareOffer.word) || reader.accept("--\(HardwareOffer.word)") else {
      let gpus = try gpus(&reader)
      return .place(try order(.offer, gpus: gpus, gpuClasses: try gpuClasses(.offer, &reader), &reader))
    }
    var stated: Int64?
    if let word = reader.upcoming, word.first?.isNumber == true, !gpuClasses.contains(word) {
      stated = try gpus(&reader)
    }
    var named: String?
    if let word = reader.upcoming, OrderClause(word: word) == nil {
      joinModelName(&reader)
      named = try gpuClass(try reader.next("a GPU class"), reader)
    }
    let order = try order(.offer, gpus: stated ?? 0, gpuClasses: named.map { [$0] } ?? [], &reader)
    return .offerHardware(HardwareOffer(gpus: stated, gpuClass: named, order: order))
  }

  /// Reads a bid, or only its GPUs and classes.
  func bid(_ reader: inout WordReader) throws(CommandError) -> TradingCommand {
    let gpus = try gpus(&reader)
    let classes = try gpuClasses(.bid, &reader)
    guard !reader.isAtEnd else { return .proposeBid(gpus: gpus, gpuClasses: classes) }
    return .place(try order(.bid, gpus: gpus, gpuClasses: classes, &reader))
  }

  /// Reads `at PRICE` and the other clauses, in any order.
  private func order(
    _ form: OrderForm, gpus: Int64, gpuClasses classes: [String], _ reader: inout WordReader
  ) throws(CommandError) -> OrderRequest {
    // What is no clause is most likely a price without its word.
    reader.separate(/@/)
    if reader.upcoming.flatMap(OrderClause.init) == nil, !reader.isAtPeriod { _ = try reader.expect("at") }
    let clauses = try clauses(form, &reader)
    guard clauses.priceMicros != nil else { throw reader.failure(lacking: "\"at PRICE\"", in: form.command) }
    return try request(form, gpus: gpus, gpuClasses: classes, clauses, reader)
  }

  /// The order that the clauses describe.
  private func request(
    _ form: OrderForm, gpus: Int64, gpuClasses classes: [String], _ clauses: OrderClauses, _ reader: WordReader
  ) throws(CommandError) -> OrderRequest {
    let times = try times(clauses, reader)
    guard [.for, .until, .through].contains(where: clauses.has) else {
      throw reader.failure(lacking: "\"for DURATION\" or \"until TIME\"", in: form.command)
    }

    let side: Side = form == .offer ? .offer : .bid
    var request = OrderRequest(
      side: OrderDocument.Side(side), gpuClasses: classes, gpus: gpus, priceMicros: clauses.priceMicros ?? 0)
    request.durationMs = clauses.durationMs
    // A bid for now is one that names no time.
    request.startMs = side == .bid && !times.isStartFixed ? nil : times.startMs
    request.endMs = times.endMs
    request.withinMs = side == .bid ? clauses.bidWindowMs(times, lasting: clauses.durationMs) : nil
    request.expiryMs = times.expiryMs
    request.minimumGpus = clauses.minimumGpus
    request.minimumMs = clauses.minimumMs
    request.timeInForce = clauses.timeInForce
    request.postOnly = clauses.has(.postOnly) ? true : nil
    request.allOrNone = clauses.has(.allOrNone) ? true : nil
    request.split = clauses.split
    request.apart = clauses.has(.apart) ? true : nil
    request.partialMarket = clauses.has(.partialMarket)
    switch side {
    case .offer: request.attributes = clauses.attributes
    case .bid: request.requirements = clauses.requirements
    }
    return request
  }

  /// Reads `GPUS CLASS[,CLASS] [at PRICE]` and the clauses after it: a bid that is only priced.
  func quote(_ reader: inout WordReader) throws(CommandError) -> QuoteRequest {
    let gpus = try gpus(&reader)
    let classes = try gpuClasses(.quote, &reader)
    let clauses = try clauses(.quote, &reader)
    let bid = try request(.quote, gpus: gpus, gpuClasses: classes, clauses, reader)
    var question = QuoteRequest(for: bid, priceMicros: clauses.priceMicros)
    question.chains = true
    return question
  }

  /// Reads `ORDER` and the clauses that change it.
  func amend(_ reader: inout WordReader) throws(CommandError) -> TradingCommand {
    let order = try orderID(&reader)
    let clauses = try clauses(.amend, &reader)
    guard !clauses.inOrder.isEmpty else {
      throw reader.failure(lacking: "at least one change", in: OrderForm.amend.command)
    }
    let draft = AmendDraft(clauses: clauses, times: try times(clauses, reader), words: reader.words)
    try draft.checkRemovals()
    return .amend(order: order, draft)
  }

  private func gpus(_ reader: inout WordReader) throws(CommandError) -> Int64 {
    reader.separate(/[0-9]+[xX×]/)
    let gpus = try reader.number("number of GPUs", in: 1...Int64.max, suffixes: "xX×")
    _ = reader.accept("x") || reader.accept("×")
    return gpus
  }

  /// Reads class ids: one for an offer, several or `any` for a bid.
  func gpuClasses(_ form: OrderForm, _ reader: inout WordReader) throws(CommandError) -> [String] {
    if form != .offer, !gpuClasses.contains(OrderRequest.anyClass), reader.accept(OrderRequest.anyClass) {
      return [OrderRequest.anyClass]
    }
    joinModelName(&reader)
    let named: [[String]] = try reader.distinctList("a GPU class") { (word, isFirst, reader) throws(CommandError) in
      if form != .offer, !isFirst, word.lowercased() == OrderRequest.anyClass {
        throw reader.failure(.invalid("\"any\" cannot be combined with other GPU classes"))
      }
      let ids = form == .offer ? [try gpuClass(word, reader)] : try gpuClasses(named: word, reader)
      guard form != .offer || isFirst else { throw reader.failure(.invalid("an offer can have only one GPU class")) }
      return ids
    }
    guard !named.isEmpty else { throw reader.failure(.unknownClass(",", allowed: gpuClasses)) }
    return named.joined().distinct()
  }

  /// Reads a price, and the currency that may follow it.
  func price(_ reader: inout WordReader) throws(CommandError) -> Int64 {
    let allowed = "a number per GPU-hour with at most 6 decimals, such as 2.10"
    let micros = try reader.value("price", expecting: "a price", allowed: allowed) { word in
      let amount = word.lowercased().replacing(/\/(gpu[\/-]?)?(h|hr|hour)$/, with: "")
      let digits = amount.hasPrefix("$") ? amount.dropFirst() : amount.hasSuffix("$") ? amount.dropLast() : amount[...]
      return TypedNumber.micros(digits.hasPrefix(".") ? "0" + digits : digits)
    }
    _ = reader.accept(currency) || reader.accept("$")
    return micros
  }

  // MARK: Times

  func times(_ clauses: OrderClauses, _ reader: WordReader) throws(CommandError) -> OrderTimes {
    var times = OrderTimes()
    var start = now
    if let typed = clauses.start {
      start = try resolve(typed, as: .start, reader)
      times.startMs = start
      times.isStartFixed = start != now
    }
    if let typed = clauses.end { times.endMs = try end(typed, after: start, in: clauses, reader) }
    if let typed = clauses.expiry { times.expiryMs = try resolve(typed, as: .end(after: now), reader) }
    return times
  }

  private func end(_ typed: TypedTime, after start: Timestamp, in clauses: OrderClauses, _ reader: WordReader)
    throws(CommandError) -> Timestamp
  {
    let end = try resolve(typed, as: clauses.has(.through) ? .lastDay(after: start) : .end(after: start), reader)
    if typed.expression.isWholeDay, reader.words[typed.position - 1].lowercased() == "to" {
      let readings = ["until \(typed.text), which leaves that day out", "through \(typed.text), which includes it"]
      throw reader.failure(.ambiguous("to \(typed.text)", readings: readings), at: typed.position)
    }
    guard end > start else {
      let allowed = "a time after the start\(clauses.start == nil ? ", which is now" : "")"
      throw reader.failure(.notAllowed(name: "end", value: typed.text, allowed: allowed), at: typed.position)
    }
    return end
  }
}
