import Accounts
import Leases
import Market
import NodeCore
import NodeCrypto
import Profiles
import WorkerProtocol

/// What providers do with their offers, settings and machines.
struct ProvidingMoves {
  let world: World

  var all: [Move] {
    [
      Move("change the standing offer", .offers, weight: 2, "POST standing", play: changeStandingOffer),
      Move("offer by hand", .offers, play: offerByHand),
      Move("shed", .offers, "POST shed", "POST shed/end", play: shed),
      Move("change the terms", .settings, weight: 2, play: changeTerms),
      Move("drain", .machine, "worker drain", "worker resume", play: drain),
      Move("plan maintenance", .machine, "worker maintenance", "worker cancelMaintenance", play: planMaintenance),
      Move("lose a GPU", .machine, play: loseGPU),
      Move("break the engine", .machine, "worker check", play: breakEngine),
      Move("restart the worker", .machine, play: restartWorker),
    ]
  }

  private func changeStandingOffer() {
    guard let provider = world.pickRunning(world.providers) else { return }
    let gpus = provider.machine != nil && !world.happens(oneIn: 4) ? "all" : "\(world.draw(2...4)) h100-sxm-80g"
    provider.settings.sell(gpus, at: money(world.draw(1_500_000...3_000_000)))
    world.did(.offers, by: provider, "now \(provider.settings)")
    if world.happens(oneIn: 3) { provider.crash(for: 2000) } else { provider.node?.supply?.applySettings() }
  }

  private func offerByHand() {
    guard let provider = world.pickRunning(world.providers), let node = provider.node else { return }
    let hours = world.hours(gpus: world.draw(1...2), slots: world.draw(2...8), after: world.draw(0...(.hour)))
    world.did(.offers, by: provider, "offers \(world.text(Timetable(hours))) by hand")
    let offer = ManualOffer(hours: hours, priceMicros: world.draw(.dollar...3 * .dollar), requestedAt: world.time)
    // The standing offer would otherwise leave no GPU for it.
    if provider.machine != nil, world.happens(oneIn: 2) {
      provider.settings.sell("2 h100-sxm-80g", at: "3.01")
      node.supply?.applySettings()
    }
    provider.manualOffers.append(offer)
    node.after(2000) {
      node.supply?.place(hours.offer(in: world, at: offer.priceMicros)) { id in follow(offer, placedAs: id, by: node) }
    }
  }

  /// The owner cancels the offer later, or a renter buys some of it and may give that back.
  private func follow(_ offer: ManualOffer, placedAs id: OrderID, by node: RunningNode) {
    offer.isInForce = true
    guard world.happens(oneIn: 2) else {
      return node.after(world.draw(0...30 * .minute)) {
        offer.isInForce = false
        node.supply?.cancel(id)
      }
    }
    var hours = offer.hours
    hours.start = hours.end - .slot
    guard hours.end <= world.horizon else { return }
    world.pickRunning(world.renters)?.buy(hours.bid(in: world, atMost: offer.priceMicros)) { deal in
      if world.happens(oneIn: 2) { deal.renter.end(deal) }
    }
  }

  private func shed() {
    guard let provider = world.pickRunning(world.providers), let node = provider.node else { return }
    let end = (world.time + world.draw(.slot...30 * .minute)).nextSlot
    world.did(.offers, by: provider, "sheds load until \(world.text(end))")
    provider.shedUntil = max(provider.shedUntil, end)
    node.supply?.shed(until: end)
    if world.happens(oneIn: 2) { node.after(world.draw(0...(.slot))) { node.supply?.shed(until: nil) } }
  }

  private func changeTerms() {
    guard let provider = world.pickRunning(world.providers), let other = world.pick(world.owners) else { return }
    var policy = provider.settings.policy
    switch world.draw(1...4) {
    case 1: policy.earlyEnd = policy.earlyEnd == .timeUsed ? .wholeWindow : .timeUsed
    case 2: policy.resale = policy.resale == nil ? Settings().policy.resale : nil
    case 3 where other.role == .customer: policy.known.formSymmetricDifference([other.key])
    default: policy.blocked = policy.blocked.isEmpty && other !== provider ? [other.key] : []
    }
    provider.settings.policy = policy
    world.did(.settings, by: provider, "now \(provider.settings)")
    provider.node?.post(.policy(policy))
  }

  // MARK: Machines

  private func pickMachine(_ action: String) -> Machine? {
    guard let provider = world.pick(world.providers.filter { $0.machine?.isRunning == true }) else { return nil }
    world.did(.machine, by: provider, action)
    return provider.machine
  }

  private func repair(_ machine: Machine, _ change: @escaping (inout Machine.Condition) -> Void) {
    world.after(world.draw(10_000...12 * .minute)) {
      machine.change(change)
      world.log("a machine is repaired, and has \(machine.workingGPUs) working GPUs")
    }
  }

  private func drain() {
    guard let machine = pickMachine("drains its machine") else { return }
    machine.change { $0.wishes.drainReason = "repairs" }
    repair(machine) { $0.wishes.drainReason = nil }
  }

  private func planMaintenance() {
    let hours = world.hours(gpus: 1, slots: world.draw(1...6), after: world.draw(0...(.hour)))
    guard let machine = pickMachine("plans maintenance for \(world.text(Timetable(hours)))") else { return }
    machine.change {
      $0.wishes.maintenance = [MaintenanceWindow(startMs: hours.start, endMs: hours.end)]
    }
    if world.happens(oneIn: 3) { repair(machine) { $0.wishes.maintenance = [] } }
  }

  private func loseGPU() {
    guard let machine = pickMachine("loses a GPU"), let gpu = world.pick(machine.gpus) else { return }
    machine.change { $0.lostGPUs.insert(gpu.id) }
    repair(machine) { $0.lostGPUs.remove(gpu.id) }
  }

  private func breakEngine() {
    guard let machine = pickMachine("can start no containers") else { return }
    machine.change { $0.isBroken = true }
    if world.happens(oneIn: 2) { machine.handle(.trialRequested) }
    repair(machine) { $0.isBroken = false }
  }

  private func restartWorker() {
    let losesPower = world.happens(oneIn: 2)
    let length = world.draw(2000...10 * .minute)
    guard let machine = pickMachine("loses its \(losesPower ? "machine's power" : "worker") for \(length / 1000) s")
    else { return }
    machine.stop(losingPower: losesPower)
    world.after(length, machine.start)
  }
}
