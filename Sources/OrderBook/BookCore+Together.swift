import Market
import NodeCrypto

/// Which of the hours a split bid takes at which it gets the same number of GPUs.
enum HourChoice {
  /// The cheapest ones, the earliest of several.
  case cheapest
  /// The earliest ones.
  case soonest
}

/// What a split bid gets when all its pieces start at once.
private struct Outcome {
  /// The GPUs that it still lacks.
  var missing: Int32
  /// The prices of the others, added up. Outlandish ones would not fit into 64 bits.
  var cost: Int128 = 0
  var start: Int64

  /// Whether it gets more GPUs than `other`, or the same number as `choice` wants them.
  func isBetter(than other: Outcome, _ choice: HourChoice) -> Bool {
    if missing != other.missing { return missing < other.missing }
    return switch choice {
    case .cheapest: (cost, start) < (other.cost, other.start)
    case .soonest: start < other.start
    }
  }
}

/// The starts that a split bid may have, in runs: from all starts of a run the same offers give the same.
private struct StartRuns {
  struct Run {
    /// What the offers so far give from the first start of the run on. The run ends where the next one begins.
    var outcome: Outcome
    var legs = 0
    /// Whether less is missing than the smallest piece. Offers that were too small for one may have it after all.
    var lacksRemainder = false
  }

  /// How many offers and runs were looked at.
  var visits = 0
  private(set) var runs: [Run]
  private let end: Int64
  private let smallestPiece: Int32
  private let maximumLegs: Int

  /// The starts of `bid`, from which nothing is taken yet.
  init(of bid: borrowing Taker, maximumLegs: Int) {
    runs = [Run(outcome: Outcome(missing: bid.gpus, start: bid.start))]
    end = bid.lastStart + 1
    smallestPiece = bid.minimumGPUs
    self.maximumLegs = maximumLegs
  }

  /// Takes as much as is wanted of an offer that has `free` GPUs from the starts in `range` on.
  ///
  /// - Returns: the best outcome that has become complete, by `choice`.
  mutating func take(
    _ free: Int32, of offer: OrderRecord, in range: Range<Int64>, _ choice: HourChoice
  ) -> Outcome? {
    var best: Outcome?
    for index in split(at: range.lowerBound)..<split(at: range.upperBound) {
      visits += 1
      guard isOpen(runs[index]) else { continue }
      let missing = runs[index].outcome.missing
      let least = max(min(smallestPiece, missing), offer.minimumGPUs)
      guard least <= min(free, missing) else { continue }
      let gpus = min(free, missing)
      runs[index].outcome.missing -= gpus
      runs[index].outcome.cost += Int128(offer.price) * Int128(gpus)
      runs[index].legs += 1
      runs[index].lacksRemainder = missing > gpus && missing - gpus < smallestPiece && runs[index].legs < maximumLegs
      if missing == gpus, best.map({ runs[index].outcome.isBetter(than: $0, choice) }) ?? true {
        best = runs[index].outcome
      }
    }
    return best
  }

  /// Whether offers of `price` or more can give some run a better outcome than `best`, which lacks nothing. One that lacks
  /// a remainder may get it from such an offer at some of its starts alone.
  mutating func mayBeat(_ best: Outcome, _ choice: HourChoice, price: Int64) -> Bool {
    visits += runs.count
    return runs.contains {
      $0.outcome.missing > 0 && $0.legs < maximumLegs && mayBeat($0, best, choice, price: price)
    }
  }

  /// Whether GPUs at `price` or more can complete a run so that it is better than `best`.
  func mayBeat(_ run: Run, _ best: Outcome, _ choice: HourChoice, price: Int64) -> Bool {
    var outcome = run.outcome
    outcome.cost += Int128(price) * Int128(outcome.missing)
    outcome.missing = 0
    return outcome.isBetter(than: best, choice)
  }

  private func isOpen(_ run: Run) -> Bool {
    run.outcome.missing > 0 && run.legs < maximumLegs && !run.lacksRemainder
  }

  /// The index of the run that begins at `start`, which is made if there is none; behind the last one at their end.
  private mutating func split(at start: Int64) -> Int {
    guard start < end else { return runs.count }
    var (low, high) = (0, runs.count)
    while low < high {
      let middle = (low + high) / 2
      if runs[middle].outcome.start <= start { low = middle + 1 } else { high = middle }
    }
    if runs[low - 1].outcome.start == start { return low - 1 }
    var run = runs[low - 1]
    run.outcome.start = start
    runs.insert(run, at: low)
    return low
  }
}

/// Split bids whose pieces are delivered together.
extension BookCore {
  /// The most offers and runs of starts that one search for common hours looks at. It decides by what it has seen then.
  static var maximumVisits: Int { 1 << 18 }
  /// What it counts when it looks for a remainder, for which it searches the ladders.
  private static var visitsForRemainder: Int { 1 << 12 }

  /// Keeps a purchase to one start if its pieces are to be delivered together: to that at which it gets most GPUs, of
  /// several to the cheapest one or the soonest. Each offer is looked at once, the cheapest first, for all starts at once.
  ///
  /// - Returns: false if it gets nothing at any.
  /// - Complexity: O(offers x (runs + steps)), of offers that may serve the bid, until dearer ones cannot change the
  ///   choice; at most ``maximumVisits``.
  func gather(_ purchase: inout PurchaseLegs, _ choice: HourChoice = .cheapest) -> Bool {
    guard purchase.context.hours == .together else { return true }
    guard let start = commonStart(of: purchase, choice) else { return false }
    purchase.taker.keep(toStart: start)
    return true
  }

  /// Keeps a bid that looks for a single trade to the hours of its other pieces: to those in which it has bought some, or to
  /// those in which it gets most GPUs of all offers together.
  func gather(_ taker: inout Taker, _ id: OrderID, _ context: MatchContext) {
    guard taker.isBid else { return }
    taker.keep(to: context.hours)
    guard context.hours == .together, !taker.isWhole, taker.minimumGPUs < taker.gpus else { return }
    let purchase = PurchaseLegs(bid: id, taker: taker, context: context)
    if let start = commonStart(of: purchase, .cheapest) { taker.keep(toStart: start) }
  }

  private func commonStart(of purchase: PurchaseLegs, _ choice: HourChoice) -> Int64? {
    let bid = purchase.taker
    guard bid.gpus > 0, bid.slots >= 1, bid.start <= bid.lastStart else { return nil }
    var runs = StartRuns(of: bid, maximumLegs: purchase.context.maximumLegs)
    var walk = OfferWalk(for: bid, in: self)
    var best: Outcome?
    var (lowest, price): (Int64?, Int64) = (nil, .min)
    while runs.visits < Self.maximumVisits, let index = walk.next(in: self) {
      runs.visits += 1
      let offer = records[index]
      if lowest == nil { lowest = offer.price }
      if let best, offer.price > price, !runs.mayBeat(best, choice, price: offer.price) { break }
      price = offer.price
      let first = max(bid.start, Int64(offer.start))
      let last = min(bid.end, Int64(offer.end)) - Int64(bid.slots)
      guard first <= last, bid.slots >= offer.slots, came(index, before: bid),
        isEligible(index, for: bid, purchase.context)
      else { continue }
      var found: Outcome?
      forEachFree(offer, slots: Int64(bid.slots), from: first, through: last) { starts, free in
        let complete = runs.take(free, of: offer, in: starts, choice)
        if let complete, found.map({ complete.isBetter(than: $0, choice) }) ?? true { found = complete }
      }
      guard let found, best.map({ found.isBetter(than: $0, choice) }) ?? true else { continue }
      best = found
      if !runs.mayBeat(found, choice, price: price) { break }
    }
    for run in runs.runs where run.legs > 0 && run.outcome.missing > 0 {
      var outcome = run.outcome
      if run.lacksRemainder, runs.visits < Self.maximumVisits,
        best.map({ $0.missing > 0 || runs.mayBeat(run, $0, choice, price: lowest ?? 0) }) ?? true
      {
        runs.visits += Self.visitsForRemainder
        outcome = self.outcome(of: purchase, at: outcome.start)
      }
      if bid.isWhole, outcome.missing > 0 { continue }
      if best.map({ outcome.isBetter(than: $0, choice) }) ?? true { best = outcome }
    }
    return best?.start
  }

  /// What a purchase gets at one start.
  private func outcome(of purchase: PurchaseLegs, at start: Int64) -> Outcome {
    var purchase = purchase
    purchase.taker.keep(toStart: start)
    complete(&purchase)
    let cost = purchase.legs.reduce(Int128(0)) { $0 + Int128($1.price.micros) * Int128($1.gpus) }
    return Outcome(missing: purchase.taker.gpus, cost: cost, start: start)
  }

  /// Calls `body` for all starts from `first` through `last`, run by run, with the GPUs that an offer has free for `slots`
  /// slots from there on.
  private func forEachFree(
    _ offer: OrderRecord, slots: Int64, from first: Int64, through last: Int64,
    _ body: (_ starts: Range<Int64>, _ free: Int32) -> Void
  ) {
    guard offer.extra >= 0, extras[offer.extra].calendar.count > 0 else {
      return body(first..<last + 1, offer.gpus)
    }
    calendars.withSteps(of: extras[offer.extra].calendar) { steps in
      steps.forEachLease(of: slots, from: first, through: last) { starts, used in
        body(starts, offer.gpus.left(whenUsed: used))
      }
    }
  }

  // MARK: Quotes

  /// What a split bid that is not in the book takes when its pieces are delivered together: in one purchase, or where only
  /// one offer serves it, or none so late, in single trades.
  func together(_ bid: Order, _ context: MatchContext, _ choice: HourChoice) -> [Match] {
    let several = together(bid, context, choice, from: context.earliestPurchaseStart)
    if several.count > 1 { return several }
    guard bid.body.isWhole else { return together(bid, context, choice, from: context.earliestStart) }
    guard let whole = taker(bid, earliestStart: context.earliestStart) else { return [] }
    var stale = StaleHints()
    let candidate =
      choice == .soonest ? soonest(whole, context, [:]) : search(whole, context, planned: [:], stale: &stale)
    return candidate.map { [match(whole, id: bid.id, $0)] } ?? []
  }

  private func together(
    _ bid: Order, _ context: MatchContext, _ choice: HourChoice, from earliestStart: Slot
  ) -> [Match] {
    guard let whole = taker(bid, earliestStart: earliestStart) else { return [] }
    var purchase = begin(whole, bid.id, minimumGPUs: bid.body.minimumGPUs, context)
    guard gather(&purchase, choice) else { return [] }
    // What one purchase has no room for is bought in the next ones, for the same hours.
    if !whole.isWhole { purchase.context.maximumLegs = .max }
    complete(&purchase)
    return whole.isWhole && purchase.taker.gpus > 0 ? [] : purchase.legs
  }
}
