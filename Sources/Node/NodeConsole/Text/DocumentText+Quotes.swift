import Market
import NodeAPI

extension DocumentText {
  /// What a bid would cost now.
  public func quote(_ quote: QuoteDocument) -> String {
    let limit = quote.priceMicros.map { "at \(price($0)) or less" } ?? "at any price"
    let isExact = quote.durationMs == quote.endMs - quote.startMs
    let window = "\(isExact ? "from" : "within") \(time.short(from: quote.startMs, to: quote.endMs))"
    let bid =
      [
        "\(quote.gpus) x \(style(classes(quote.gpuClasses), .bold)) for "
          + "\(DurationText.format(quote.durationMs)) \(limit)", window,
        pieces(gpus: quote.gpus, minimum: quote.minimumGpus),
      ].compactMap { $0 } + (quote.requirements.map(words) ?? [])
    var lines = [bid.joined(separator: ", ")]
    guard quote.available != "none" else {
      lines.append(
        "No offer matches right now, so a bid would have to wait. Run `curve CLASS` to see what is available."
          + (quote.minimumGpus > 1 ? " Add split to combine several offers." : ""))
      return lines.joined(separator: "\n")
    }
    if quote.available == "part" {
      let most = max(quote.cheapest.gpus, quote.soonest.gpus)
      lines.append("Only \(most) of \(counted(quote.gpus, "GPU")) can be bought now; a bid would wait for the rest.")
    }
    let isOnePlan = quote.cheapest.pieces == quote.soonest.pieces
    var table = TextTable(
      [
        "", .init("GPUS", .right), "CLASS", .init("PRICE", .decimal), .init("TOTAL", .decimal), "FROM", "TO",
        "PROVIDER", "TRADES", "OFFER",
      ], spare: ["OFFER", "TO", "TRADES", "CLASS"])
    append(quote.cheapest, isOnePlan ? "cheapest and soonest" : "cheapest", to: &table)
    if !isOnePlan { append(quote.soonest, "soonest", to: &table) }
    lines.append(render(table))
    let allPieces = quote.cheapest.pieces + quote.soonest.pieces
    let offers = allPieces.map {
      OfferFacts(
        provider: IdentifierPrefix.short($0.provider, named: $0.providerName), machine: $0.machine, terms: $0.terms)
    }
    lines += offerFacts(offers, scope: "per lease")
    lines.append(saving(quote, isOnePlan: isOnePlan))
    lines += providers(allPieces)
    lines += quote.cheapest.pieces.flatMap { $0.interruptionNotes(currency: currency) }
    lines += quote.cheapest.pieces.compactMap { piece in
      piece.commitmentNote(currency: currency).map { "\(Self.short(piece.provider)): \($0)" }
    }
    lines += quote.cheapest.pieces.creditWarnings.map { style($0, .yellow) }
    lines += allPieces.deliveryWarnings.map { style($0, .yellow) }
    return lines.joined(separator: "\n")
  }

  private func append(_ plan: QuoteDocument.Plan, _ name: String, to table: inout TextTable) {
    let rows = plan.pieces.flatMap { piece in piece.allParts.map { (piece: piece, part: $0) } }
    for (index, (piece, part)) in rows.enumerated() {
      let label = index == 0 ? name : part.startMs > piece.startMs ? "  then" : ""
      table.append([
        .init(label, .bold), .init(piece.gpus), .init(piece.gpuClass),
        .price(part.priceMicros), cell(part.totalMicros),
        .init(time.short(part.startMs)), .init(time.short(part.endMs)),
        .init(node(piece.provider, named: piece.providerName)), record(piece.providerRecord),
        .init(Self.short(part.offer), .cyan),
      ])
    }
  }

  /// What a chain has, and from whom.
  public func chain(_ piece: QuoteDocument.Piece) -> String {
    let hours = time.short(from: piece.startMs, to: piece.endMs)
    return "\(Self.short(piece.provider)) has \(piece.gpus) x \(piece.gpuClass) from \(hours) for "
      + "\(cost(piece.totalMicros)). \(piece.chainNote(currency: currency) ?? "")"
  }

  /// The total cost of each plan, and what waiting for the cheapest would save.
  private func saving(_ quote: QuoteDocument, isOnePlan: Bool) -> String {
    func cost(_ plan: QuoteDocument.Plan) -> String {
      let start = plan.startMs.map { " from \(time.short($0))" } ?? ""
      return "\(self.cost(plan.totalMicros))\(start)"
    }
    if isOnePlan { return "It costs \(cost(quote.cheapest)). Waiting would save nothing." }
    let both = "The cheapest costs \(cost(quote.cheapest)), the soonest \(cost(quote.soonest))."
    guard let saving = quote.waitingSavesMicros, let wait = quote.waitingMs else {
      return "\(both) They are for \(quote.cheapest.gpus) and \(counted(quote.soonest.gpus, "GPU"))."
    }
    guard saving > 0 else { return "\(both) Waiting would save nothing." }
    return wait > 0
      ? "\(both) Waiting \(DurationText.format(wait)) saves \(self.cost(saving))."
      : "\(both) The cheapest saves \(self.cost(saving)) and starts no later."
  }

  /// What a class's orders add up to, by delivery hour.
  public func depth(_ depth: DepthDocument) -> String {
    let isEmpty = depth.hours.allSatisfy { $0.gpusOffered == 0 && $0.gpusWanted == 0 }
    guard !isEmpty else {
      let last = depth.hours.last.map { " until \(time.short($0.endMs))" } ?? ""
      return "There are no orders for \(depth.gpuClass)\(last). Run `book` to see the market."
    }
    var table = TextTable(
      [
        "FROM", "TO", .init("OFFERED", .right), .init("BEST OFFER", .decimal),
        .init("cost of \(counted(depth.gpus, "GPU"))".uppercased(), .decimal), .init("WANTED", .right),
        .init("BEST BID", .decimal),
      ], spare: ["TO"])
    for hour in depth.hours {
      table.append([
        .init(time.short(hour.startMs)), .init(time.short(hour.endMs)),
        .init(hour.gpusOffered), .price(hour.bestOfferMicros, .red), .price(hour.costMicros), .init(hour.gpusWanted),
        .price(hour.bestBidMicros, .green),
      ])
    }
    let note = "Offers and bids in \(currency) per GPU-hour. The cost is for the row's whole period."
    return render(table, notes: [note])
  }
}
