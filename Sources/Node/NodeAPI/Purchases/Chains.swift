import Market

extension QuoteDocument.Piece {
  /// The parts of a chain, or else the piece as its only part.
  public var allParts: [QuoteDocument.Part] { parts ?? [QuoteDocument.Part(self)] }

  /// What its GPUs cost an hour, on average.
  public var hourlyMicros: Int64 {
    let weight = allParts.reduce(0) { $0 + Int128($1.priceMicros) * Int128($1.endMs - $1.startMs) }
    return parts == nil ? priceMicros * gpus : Int64(clamping: weight * Int128(gpus) / Int128(endMs - startMs))
  }

  /// The prices of a chain in words; nil for a single offer.
  public func chainNote(currency: String) -> String? {
    parts.map { parts in
      let prices = parts.map {
        "\(DurationText.format($0.endMs - $0.startMs)) at \(Decimal.format(micros: $0.priceMicros))"
      }
      return "It is one rental from \(parts.count) adjacent offers: \(prices.joined(separator: ", then ")) "
        + "\(currency) per GPU-hour."
    }
  }

  /// Joins the pieces of a chain; nil without any.
  package init?(joining pieces: [Self]) {
    guard let first = pieces.first else { return nil }
    self = first
    guard pieces.count > 1 else { return }
    let whole = QuoteDocument.Plan(pieces: pieces)
    endMs = whole.endMs ?? endMs
    totalMicros = whole.totalMicros
    priceMicros = pieces.map(\.priceMicros).max() ?? priceMicros
    parts = pieces.map(QuoteDocument.Part.init)
  }
}

extension PurchaseRequest {
  package var allowsChains: Bool { chains && count ?? 1 == 1 && atMostMicros == nil }

  /// The bids whose chains would do as a new machine.
  package var chainQuestions: [QuoteRequest] {
    (allowsChains ? machines ?? [] : []).map { kind in
      var question = QuoteRequest(gpuClasses: kind.gpuClasses, gpus: kind.gpus)
      question.durationMs = durationMs
      question.priceMicros = [priceMicros, kind.hourlyMicros.map { $0 / kind.gpus }].compactMap(\.self).min()
      return question
    }
  }
}
