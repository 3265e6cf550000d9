import Market
import NodeAPI

/// The changes that a line states for an order. Which of them are allowed depends on the order's side, which only the
/// node knows.
public struct AmendDraft: Hashable, Sendable {
  let clauses: OrderClauses
  let times: OrderTimes
  let words: [String]

  /// What `without` can take out of an order: its word, and the clause that states it.
  static let removable: [(word: String, clause: OrderClause, part: AmendRequest.Removable?)] =
    Attribute.inCheckingOrder.map { ($0.name, .attribute($0), .attribute($0)) }
    + [
      ("measured", .probed, .probed), ("providers", .providers, .providers),
      ("not-providers", .notProviders, .excludedProviders), ("trades", .trades, .trades),
      ("failures", .failures, .failures), ("post-only", .postOnly, nil),
    ]

  /// The request for an order on `side`.
  ///
  /// - Parameter durationMs: the present duration of a bid.
  /// - Throws: ``CommandError`` at the first clause that an order on that side cannot have.
  public func request(for side: OrderDocument.Side, lasting durationMs: TimeSpan? = nil) throws(CommandError)
    -> AmendRequest
  {
    let market: Side = side == .offer ? .offer : .bid
    try check(on: market)
    var request = AmendRequest()
    request.gpuClasses = clauses.gpuClasses
    request.gpus = clauses.gpus
    request.priceMicros = clauses.priceMicros
    request.durationMs = clauses.durationMs
    request.startMs = times.startMs
    request.endMs = times.endMs
    request.withinMs = market == .bid ? clauses.bidWindowMs(times, lasting: clauses.durationMs ?? durationMs) : nil
    request.minimumGpus = clauses.minimumGpus
    request.minimumMs = clauses.minimumMs
    request.expiryMs = times.expiryMs
    request.timeInForce = clauses.timeInForce
    request.postOnly = clauses.has(.postOnly) ? true : clauses.removed.contains("post-only") ? false : nil
    request.allOrNone = clauses.has(.allOrNone) ? true : nil
    request.split = clauses.split
    request.apart = clauses.apart
    switch market {
    case .offer: request.attributes = clauses.attributes
    case .bid: request.requirements = clauses.requirements
    }
    let removed = Self.removable.filter { clauses.removed.contains($0.word) }.compactMap { $0.part?.name }
    request.remove = removed.isEmpty ? nil : removed
    return request
  }

  /// The price that a percentage makes of the present one, to the nearest tick; nil if the line has none.
  public func price(changing presentMicros: Int64, tickMicros: Int64) -> Int64? {
    clauses.priceChange.map { change in
      let whole = Int128(100 * Decimal.microsPerUnit)
      let micros = Int128(presentMicros) * (whole + Int128(change)) / whole
      return Int64(clamping: (micros + Int128(tickMicros / 2)) / Int128(tickMicros) * Int128(tickMicros))
    }
  }

  private func check(on side: Side) throws(CommandError) {
    let order = side == .offer ? "an offer" : "a bid"
    for clause in clauses.inOrder where !clause.isAmendable(on: side) {
      let allowed = OrderClause.allowed(in: .amend).filter { $0.isAmendable(on: side) }.map(\.word)
      throw failure(
        .misplaced(clause.word, in: "an amendment to \(order); allowed here: \(allowed.joined(separator: ", "))"),
        at: clause)
    }
    if side == .offer, clauses.regions.count > 1 {
      throw failure(.invalid("an offer can have only one region"), at: .attribute(.region))
    }
    for removal in Self.removable where clauses.removed.contains(removal.word) {
      // A bid can require a driver, but keeps only the providers that had it.
      let isDriverOfBid = side == .bid && removal.clause == .attribute(.driver)
      guard isDriverOfBid || !removal.clause.isAmendable(on: side) else { continue }
      throw failure(
        .misplaced("without \(removal.word)", in: "an amendment to \(order), which has no such setting"), at: .without)
    }
  }

  /// Fails when the line both states something and takes it out.
  func checkRemovals() throws(CommandError) {
    for removal in Self.removable where clauses.removed.contains(removal.word) && clauses.has(removal.clause) {
      throw failure(
        .exclusive(removal.clause.word, "without \(removal.word)", because: "one removes what the other sets"),
        at: .without)
    }
  }

  private func failure(_ reason: CommandError.Reason, at clause: OrderClause) -> CommandError {
    CommandError(reason: reason, words: words, position: clauses.positions[clause] ?? 0)
  }
}
