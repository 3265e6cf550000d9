import Market

extension QuoteDocument.Piece {
  /// What ending the hours early costs, as their provider states it.
  public var earlyEnd: EarlyEndDocument {
    guard delivery != .byHand else { return .window }
    guard interruptible == nil else { return .used }
    return account?.credit?.earlyEnd ?? (terms?.earlyEnd == .timeUsed ? .used : .window)
  }

  /// Notes what a buyer commits to by booking the hours now.
  package mutating func noteCommitment(freeMs: TimeSpan, nowMs: Timestamp) {
    let heldMs = startMs - nowMs - freeMs
    guard interruptible == nil, heldMs > 0 else { return }
    let owedMs = earlyEnd == .used ? heldMs : endMs - startMs
    freeToCancelMs = freeMs
    commitmentMicros = allParts.reduce(0) { micros, part in
      let length = max(0, min(startMs + owedMs, part.endMs) - part.startMs)
      return micros + (Price(micros: part.priceMicros).total(gpus: gpus, seconds: length.seconds)?.micros ?? 0)
    }
  }

  /// The commitment of a booking in words; nil for hours that start now.
  public func commitmentNote(currency: String) -> String? {
    guard let freeToCancelMs, let commitmentMicros else { return nil }
    let free = "You can `end` this booking for nothing within \(DurationText.brief(freeToCancelMs))."
    let cost = "\(CostText.format(micros: commitmentMicros)) \(currency)"
    guard delivery != .byHand else { return "\(free) After that you owe all of it, \(cost)." }
    let later =
      earlyEnd == .used
      ? "you owe as many of its hours as you have held it for: \(cost) by its start" : "you owe all of it, \(cost)"
    return "\(free) After that \(later). Staying away costs the same, so keep your node on at the start."
  }
}
