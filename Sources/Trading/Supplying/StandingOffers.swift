import Market
import NodeCore
import NodeCrypto
import Standing

/// Brings the offers of each machine in line with the standing offers.
///
/// The idempotency keys of new offers are saved first, so that the store tells after a crash which were placed.
package struct StandingOffers: Sendable {
  enum Step {
    case adoptRecovered(SupplyInputs)
    case plan(SupplyInputs)
    case planned(SupplyInputs)
    case make(OfferChange, on: MachineName, key: Digest?)
    case made(OfferChange, on: MachineName, key: Digest?)
    case planAgain(SupplyInputs)
    case save
    case saved
  }

  private var record: StandingRecord
  private var savedRecord: StandingRecord
  private var supplies: [MachineName: Supply] = [:]
  /// What new keys are derived from. It lasts until one of them is used, so retries do not rewrite the file.
  private var keySeed: EntryID?
  /// Whether a change of the present plan was refused.
  private var wasRefused = false

  init(_ record: StandingRecord) {
    self.record = record
    savedRecord = record
  }

  /// Whether a standing offer has placed an order.
  package func keeps(_ order: OrderID) -> Bool { record.offers[order] != nil }

  /// The offers and sales of each machine, as the planner takes them.
  package func supplies(from found: [MachineName: OwnSupply], _ inputs: SupplyInputs) -> [MachineName: Supply] {
    let stocks = inputs.cluster ?? [.sole: MachineStock(availability: inputs.availability)]
    var current: [MachineName: Supply] = [:]
    for name in Set(stocks.keys).union(found.keys) {
      let own = found[name] ?? OwnSupply()
      var supply = supplies[name] ?? Supply()
      supply.offers = own.offers
      supply.sales = own.sales
      supply.cutouts = own.cutouts
      supply.worn = own.worn
      supply.acceptsOffers = inputs.policy.acceptsOffers
      supply.maintenance = stocks[name]?.availability.maintenance ?? []
      supply.update(released: own.released)
      let known = own.offers.map(\.id) + (own.sales + own.released).map(\.offer)
      supply.shareNumbers = known.reduce(into: [:]) { $0[$1] = record.offers[$1] }
      current[name] = supply
    }
    return current
  }

  var orders: Set<OrderID> { Set(record.offers.keys) }
  var pendingKeys: [Digest] { record.placing.keys.sorted() }
  var isInUse: Bool { !record.offers.isEmpty || !record.placing.isEmpty }

  /// Lets the next changes take effect at once, however many there were in the last hour.
  mutating func forgetChanges() { supplies = [:] }

  mutating func adopt(_ placed: [Digest: OrderID]) {
    for (key, id) in placed {
      guard let number = record.placing.removeValue(forKey: key) else { continue }
      record.offers[id] = number
      keySeed = nil
    }
  }

  mutating func take(_ step: Step, _ context: SupplyContext) -> [SupplyStep] {
    switch step {
    case .adoptRecovered(let inputs): return adoptRecoveredOffers(inputs, context)
    case .plan(let inputs):
      guard isInUse || !inputs.pricing.offers.isEmpty else { return [] }
      let found = context.market.ownOffers.supply(now: context.time)
      let job = PlanningJob(standing: self, found: found, inputs: inputs, time: context.time)
      return [.perform(.plan(job)), .standing(.planned(inputs))]
    case .planned(let inputs):
      guard case .planned(let plan) = context.answer else { preconditionFailure("a planning job was not run") }
      let withdraws = plan.changes.contains(where: \.change.withdraws)
      return steps(for: plan, context) + (withdraws ? [.standing(.planAgain(inputs))] : [])
    case .make(let change, let name, let key):
      if let key, savedRecord.placing[key] != record.placing[key] { return [] }
      return [.submit(change.command(on: name), key: key), .standing(.made(change, on: name, key: key))]
    case .made(let change, let name, let key):
      switch context.result {
      case .success(let id):
        if let key { adopt([key: id]) }
        supplies[name]?.apply(change, to: id, at: context.time)
        return []
      case .failure(let refusal):
        wasRefused = true
        guard let id = underpricedOffer(in: change, on: name) else { return [.fail(.refused(refusal))] }
        return [.fail(.refused(refusal)), .standing(.make(.cancel(id), on: name, key: nil))]
      }
    case .planAgain(let inputs): return wasRefused ? [] : [.standing(.plan(inputs))]
    case .save: return record == savedRecord ? [] : [.perform(.save(.standing(record))), .standing(.saved)]
    case .saved:
      if context.isSaved { savedRecord = record }
      return []
    }
  }

  private mutating func steps(for plan: PlanningJob.Plan, _ context: SupplyContext) -> [SupplyStep] {
    supplies = plan.supplies
    record.offers = plan.shareNumbers
    record.placing = [:]
    wasRefused = false
    let seed = keySeed ?? context.market.feeds.head(of: context.market.own).entry
    keySeed = seed
    let prefix = Array("p2pnode/standing-key/v1\0".utf8) + context.market.own.bytes + seed.bytes

    var steps: [SupplyStep] = []
    for (name, change) in plan.changes {
      guard case .place(_, let number, _) = change else {
        steps.append(.standing(.make(change, on: name, key: nil)))
        continue
      }
      let key: Digest = Blake2b.hash(prefix + Array("\(record.placing.count)".utf8))
      record.placing[key] = number
      steps.append(.standing(.make(change, on: name, key: key)))
    }
    return record.placing.isEmpty ? steps : [.standing(.save)] + steps
  }

  /// Peers return the offers that were placed after a backup, but not whether a standing offer placed them.
  private mutating func adoptRecoveredOffers(_ inputs: SupplyInputs, _ context: SupplyContext) -> [SupplyStep] {
    guard let span = record.lostSpan else { return [] }
    record.lostSpan = nil
    // The worker may be down, so what it has cannot decide this.
    let classes = context.market.genesis.gpuClassIndices.filter(inputs.pricing.maySell)
    let recovered = context.market.book.orders(ownedBy: context.market.own).map(\.order).filter { order in
      guard case .offer(let offer) = order.body, classes.contains(offer.gpuClass) else { return false }
      return span.contains(order.priority.time) && !context.market.ownOffers.isResale(order.id)
        && !keeps(order.id)
    }
    for order in recovered { record.offers[order.id] = 0 }
    let notes = recovered.map { SupplyStep.log(.adopted($0.id)) }
    guard inputs.machine != nil else { return notes }

    // Offers that have left the book would otherwise get back the hours of leases that end early.
    let sales = context.market.ownOffers.supply(now: context.time).values.flatMap { $0.sales + $0.released }
    for sale in sales
    where classes.contains(sale.gpuClass) && context.market.book.order(sale.offer) == nil && !keeps(sale.offer) {
      record.offers[sale.offer] = 0
    }
    // One of them may belong to a claim that has not been recovered yet, so none is reused.
    return notes
      + recovered.map { .standing(.make(.cancel($0.id), on: context.market.machine.machine(selling: $0.id), key: nil)) }
  }

  /// The offer whose price a change would raise. If it cannot get its higher price, it must not sell at the old one.
  private func underpricedOffer(in change: OfferChange, on name: MachineName) -> OrderID? {
    guard case .amend(let id, let new) = change else { return nil }
    return supplies[name]?.offers.first { $0.id == id && $0.offer.price < new.price }?.id
  }
}

extension OfferChange {
  func command(on machine: MachineName) -> OrderCommand {
    switch self {
    case .place(let offer, _, let cutouts):
      .place(.offer(offer), placement: OrderPlacement(machine: machine, cutouts: cutouts))
    case .amend(let id, let offer), .reduce(let id, let offer): .amend(id, .offer(offer))
    case .cancel(let id): .cancel(id)
    }
  }
}
