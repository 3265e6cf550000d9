import Accounts
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// Trading later hours: bookings, chains of offers, and bills for what is delivered by hand.
struct ForwardMoves {
  /// Above the prices of a chain's parts, so that the standing offer does not fill the same request.
  private static let standingPrice: String = "3.01"
  private static let highestPartMicros: Int64 = 3 * .dollar

  let world: World

  var all: [Move] {
    [
      Move("book and leave", nil, weight: 3, play: bookAndLeave),
      Move("rent a chain", nil, weight: 3, play: rentChain),
      Move("confirm a delivery", nil, weight: 3, "POST trades/{id}/confirm", play: confirmDelivery),
    ]
  }

  private func bookAndLeave() {
    let hours = world.hours(gpus: world.draw(1...2), slots: world.draw(2...8), after: world.draw(0...40 * .minute))
    guard hours.end <= world.horizon, let renter = world.pickRunning(world.renters) else { return }
    renter.buy(hours.bid(in: world, atMost: RentingMoves.priceLimit)) { deal in
      world.after(world.draw(0...50 * .minute)) {
        if !deal.renter.cancelByHand(deal) { deal.renter.end(deal) }
      }
    }
  }

  private func confirmDelivery() {
    for deal in world.deals where deal.provider.machine == nil && deal.renter.cheat == nil && !deal.isSignedByHand {
      guard deal.renter.perform(.confirmDelivery(deal.sale)) else { continue }
      world.did(.correction, by: deal.renter, on: deal, "confirms the delivery")
      world.count(.deliveryConfirmed)
      deal.isSignedByHand = true
      return
    }
  }

  // MARK: Chains

  private func rentChain() {
    guard let provider = world.pickRunning(world.providers), let node = provider.node,
      let renter = world.pickRunning(world.renters)
    else { return }
    var parts = [world.hours(gpus: 1, slots: world.draw(2...3), after: world.draw(.minute...20 * .minute))]
    for _ in 0..<world.draw(1...2) {
      let start = parts[parts.count - 1].end
      parts.append(GPUBlock(gpus: 1, start: start, end: start + world.draw(1...3) * .slot))
    }
    let (start, end) = (parts[0].start, parts[parts.count - 1].end)
    guard end + 2 * .slot <= world.horizon else { return }

    world.did(.offers, by: provider, "offers \(parts.count) adjacent periods from \(world.text(start))")
    provider.settings.sell("2 h100-sxm-80g", at: Self.standingPrice)
    node.supply?.applySettings()
    let isBroken = world.happens(oneIn: 3)
    var withdrawLast: (() -> Void)?
    for hours in parts {
      let offer = ManualOffer(
        hours: hours, priceMicros: world.draw(.dollar...Self.highestPartMicros), requestedAt: world.time)
      provider.manualOffers.append(offer)
      node.after(2000) {
        node.supply?.place(hours.offer(in: world, at: offer.priceMicros)) { id in
          offer.isInForce = true
          guard isBroken, hours.end == end else { return }
          withdrawLast = {
            guard provider.node === node else { return }
            offer.isInForce = false
            node.supply?.cancel(id)
          }
        }
      }
    }

    var request = PurchaseRequest(gpus: 1, durationMs: end - start)
    request.provider = provider.key.hex
    request.priceMicros = Self.highestPartMicros
    request.byHand = true
    request.chains = true
    renter.market.post(.fetchProfile(provider.key))
    renter.node?.ask(provider.key)
    world.after(10_000) {
      guard let terms = renter.node?.purchases.plans(for: request).plans.first?.terms else { return }
      withdrawLast?()
      let order = PurchaseOrder(request: request, terms: terms)
      let key = "chain-\(world.actionCount)"
      world.after(world.draw(0...5000)) { buy(order, key: key, by: renter) }
    }
  }

  /// Repeats the request while it is waiting, as a client does.
  private func buy(_ order: PurchaseOrder, key: String, by renter: Owner) {
    let time = world.time
    renter.node?.purchases.buy(order, key: key) { _ in
    } reply: { result in
      guard case .success(let outcome) = result else { return }
      if outcome.state == .waiting, world.time < world.horizon {
        return world.after(20_000) { buy(order, key: key, by: renter) }
      }
      guard let later = outcome.laterLeases, let first = world.deal(outcome.leases[0].id) else { return }
      world.count(.chainBought)
      // Another move may end a part while the later ones are being bought.
      let isKept = (outcome.leases + later).allSatisfy { world.deal($0.id)?.givenBackAt == nil }
      guard renter.isUndisturbed(since: min(time, first.soldAt)), isKept,
        let rental = renter.node?.purchases.rental(of: first), !rental.isOver
      else { return }
      world.require(
        later.allSatisfy { rental.leases.contains($0.id) }, .chainIsOneRental,
        "\(first) has \(rental.leases.count) leases")
    }
  }
}
