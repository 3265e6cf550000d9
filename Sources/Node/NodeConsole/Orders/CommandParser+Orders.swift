import Market
import NodeAPI

extension CommandParser {
  /// Reads an offer that names its GPUs, or one `from-hardware` that takes them from the machine. The command line's
  /// option `--from-hardware` means the same.
  func offer(_ reader: inout WordReader) throws(CommandError) -> TradingCommand {
    guard reader.accept(HardwareOffer.word) || reader.accept("--\(HardwareOffer.word)") else {
      return .place(try order(.offer, &reader))
    }
    var stated: Int64?
    if let word = reader.upcoming, word.first?.isNumber == true, !gpuClasses.contains(word) {
      stated = try gpus(&reader)
    }
    var named: String?
    if let word = reader.upcoming, OrderClause(word: word) == nil {
      named = try gpuClass(try reader.next("a GPU class"), reader)
    }
    let order = try order(.offer, gpus: stated ?? 0, gpuClasses: named.map { [$0] } ?? [], &reader)
    return .offerHardware(HardwareOffer(gpus: stated, gpuClass: named, order: order))
  }

  /// Reads a bid, or only its GPUs and classes.
  func bid(_ reader: inout WordReader) throws(CommandError) -> TradingCommand {
    let gpus = try gpus(&reader)
    let classes = try gpuClasses(OrderForm(.bid), &reader)
    guard !reader.isAtEnd else { return .proposeBid(gpus: gpus, gpuClasses: classes) }
    return .place(try order(.bid, gpus: gpus, gpuClasses: classes, &reader))
  }

  /// Reads `GPUS CLASS[,CLASS] at PRICE` and the clauses after it.
  func order(_ side: Side, _ reader: inout WordReader) throws(CommandError) -> OrderRequest {
    let gpus = try gpus(&reader)
    return try order(side, gpus: gpus, gpuClasses: try gpuClasses(OrderForm(side), &reader), &reader)
  }

  /// Reads `at PRICE` and the other clauses, in any order.
  private func order(
    _ side: Side, gpus: Int64, gpuClasses classes: [String], _ reader: inout WordReader
  ) throws(CommandError) -> OrderRequest {
    // What is no clause is most likely a price without its word.
    if reader.upcoming.flatMap(OrderClause.init) == nil { _ = try reader.expect("at") }
    let clauses = try clauses(OrderForm(side), &reader)
    guard clauses.priceMicros != nil else {
      throw reader.failure(lacking: "\"at PRICE\"", in: OrderForm(side).command)
    }
    return try request(OrderForm(side), gpus: gpus, gpuClasses: classes, clauses, reader)
  }

  /// The order that the clauses describe.
  private func request(
    _ form: OrderForm, gpus: Int64, gpuClasses classes: [String], _ clauses: OrderClauses, _ reader: WordReader
  ) throws(CommandError) -> OrderRequest {
    let times = try times(clauses, reader)
    try checkLength(form, clauses, reader)

    let side: Side = form == .offer ? .offer : .bid
    var request = OrderRequest(
      side: OrderDocument.Side(side), gpuClasses: classes, gpus: gpus, priceMicros: clauses.priceMicros ?? 0)
    request.durationMs = clauses.durationMs
    request.startMs = times.startMs
    request.endMs = times.endMs
    request.withinMs = clauses.withinMs
    request.expiryMs = times.expiryMs
    request.minimumGpus = clauses.minimumGpus
    request.minimumMs = clauses.minimumMs
    request.timeInForce = clauses.timeInForce
    request.postOnly = clauses.has(.postOnly) ? true : nil
    request.allOrNone = clauses.has(.allOrNone) ? true : nil
    request.split = clauses.split
    request.apart = clauses.has(.apart) ? true : nil
    request.partialMarket = clauses.has(.partialMarket) ? true : nil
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
    return QuoteRequest(for: bid, priceMicros: clauses.priceMicros)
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
    let gpus = try reader.number("number of GPUs", in: 1...Int64.max, suffixes: "xX×")
    _ = reader.accept("x") || reader.accept("×")
    return gpus
  }

  /// Reads class ids: one for an offer, several or `any` for a bid.
  func gpuClasses(_ form: OrderForm, _ reader: inout WordReader) throws(CommandError) -> [String] {
    if form != .offer, !gpuClasses.contains(OrderRequest.anyClass), reader.accept(OrderRequest.anyClass) {
      return [OrderRequest.anyClass]
    }
    let named: [[String]] = try reader.distinctList("a GPU class") { (word, isFirst, reader) throws(CommandError) in
      if form != .offer, !isFirst, word.lowercased() == OrderRequest.anyClass {
        throw reader.failure(.invalid("\"any\" cannot be combined with other GPU classes"))
      }
      let ids = form == .offer ? [try gpuClass(word, reader)] : try gpuClasses(named: word, reader)
      guard form != .offer || isFirst else { throw reader.failure(.invalid("an offer can have only one GPU class")) }
      return ids
    }
    guard !named.isEmpty else { throw reader.failure(.unknownClass(",", allowed: gpuClasses)) }
    var seen: Set<String> = []
    return named.joined().filter { seen.insert($0).inserted }
  }

  /// Reads a price, and the currency that may follow it.
  func price(_ reader: inout WordReader) throws(CommandError) -> Int64 {
    let allowed = "a number per GPU-hour with at most 6 decimals, such as 2.10"
    let micros = try reader.value("price", expecting: "a price", allowed: allowed) { word in
      TypedNumber.micros(word.hasPrefix("$") ? word.dropFirst() : word.hasSuffix("$") ? word.dropLast() : word[...])
    }
    _ = reader.accept(currency) || reader.accept("$")
    return micros
  }

  // MARK: Times

  /// Fails unless the line says how long the GPUs are for sale or wanted.
  private func checkLength(
    _ form: OrderForm, _ clauses: OrderClauses, _ reader: WordReader
  ) throws(CommandError) {
    if clauses.has(.for) { return }
    if form == .offer, clauses.has(.until) { return }
    let part = form == .offer ? "\"for DURATION\" or \"until TIME\"" : "\"for DURATION\""
    throw reader.failure(lacking: part, in: form.command)
  }

  private func times(_ clauses: OrderClauses, _ reader: WordReader) throws(CommandError) -> OrderTimes {
    let start = try resolve(clauses.start, after: now, reader)
    let end = try resolve(clauses.end, after: start ?? now, reader)
    if let end, let moment = clauses.end, end <= start ?? now {
      throw reader.failure(
        .notAllowed(
          name: "end", value: reader.words[moment.position],
          allowed: "a time after the start\(start == nil ? ", which is now" : "")"),
        at: moment.position)
    }
    let expiry = try resolve(clauses.expiry, after: now, reader)
    return OrderTimes(
      startMs: start?.milliseconds, endMs: end?.milliseconds, expiryMs: expiry?.milliseconds)
  }

  private func resolve(
    _ moment: OrderClauses.Moment?, after reference: Timestamp, _ reader: WordReader
  ) throws(CommandError) -> Timestamp? {
    guard let moment else { return nil }
    guard
      let time = moment.expression.resolve(now: now, after: reference, calendar: calendar), time <= .maximum
    else {
      throw reader.failure(
        .notAllowed(
          name: "time", value: reader.words[moment.position], allowed: "a time up to the end of the year 9999"),
        at: moment.position)
    }
    return time
  }
}

extension QuoteRequest {
  /// Asks what a bid would cost with the given price limit, or with none.
  package init(for bid: OrderRequest, priceMicros: Int64?) {
    self.init(gpuClasses: bid.gpuClasses, gpus: bid.gpus)
    self.priceMicros = priceMicros
    durationMs = bid.durationMs
    startMs = bid.startMs
    endMs = bid.endMs
    withinMs = bid.withinMs
    minimumGpus = bid.minimumGpus
    allOrNone = bid.allOrNone
    split = bid.split
    apart = bid.apart
    requirements = bid.requirements
    partialMarket = bid.partialMarket
  }
}
