import Market
import NodeCrypto
import Settlement

/// What the node learns about its machines and about the hours that it may sell.
public enum SupplyEvent: Sendable {
  /// The owner demands this of new offers.
  case policy(OfferPolicy)
  /// The worker has reported what it can sell: as a whole, and on each machine if it runs a cluster.
  case machineChanged(
    gpus: [GPUClassIndex: Int64]?, availability: MachineAvailability, cluster: [MachineName: MachineStock]?)
  /// These placements were kept over a restart. It comes before any sale.
  case placementsRestored(Placements)
  /// A trade has settled. Purchases and repeated reports are ignored.
  case sold(TradeID, Terms)
  /// A lease is about to start, perhaps as the extension of one that has run on the given machine. Afterwards
  /// ``MachineCapacity/machine(running:)`` says where.
  case leaseStarting(TradeID, after: MachineName?)
  /// A lease has started on a machine. It stays there, whatever happens to the machine.
  case leaseStarted(TradeID, on: MachineName)
  /// A lease has ended early, which releases its remaining slots.
  case leaseEnded(TradeID, at: Timestamp)
  /// Release the hours of ``NodeCore/lapsedReservations(now:)``.
  case reservationsLapsed([TradeID])
  /// Make the moves of ``NodeCore/strandedLeaseMoves(now:)``, and forget the placements that are over.
  case moveLeases([LeaseMove])
  /// Clear ``MachineCapacity/needsReview`` if ``NodeCore/overpromised(now:yielding:)`` finds nothing.
  case reviewOffers(yielding: Set<OrderID>)
  /// These are the offers that the node has withdrawn for the machine's sake, and the leases whose released hours
  /// must not be offered again.
  case suspended([SuspendedOffer], relisted: Set<TradeID>)
  /// These are the hours under claims.
  case resales([ResaleListing])
}

extension NodeCore {
  mutating func apply(_ event: SupplyEvent, now: Timestamp) {
    switch event {
    case .policy(let policy): offerPolicy = policy
    case .machineChanged(let gpus, let availability, let cluster):
      machine.whole = MachineStock(gpus: gpus, availability: availability)
      machine.cluster = cluster
      machine.needsReview = true
      matchOffersAgain()
    case .placementsRestored(let placements): machine.placements = placements
    case .sold(let trade, let terms):
      guard !isOwn(terms.buyer), let sold = genesis.sold(by: terms) else { return }
      machine.book(sold, trade: trade, buyer: terms.buyer, present: genesis.slot(containing: now))
    case .leaseStarting(let trade, let former): chooseMachine(for: trade, after: former, now: now)
    case .leaseStarted(let trade, let name):
      if machine.cluster != nil { machine.move(machine.holder(of: trade), to: name, tie: .started) }
    case .leaseEnded(let trade, let time): machine.release(trade, from: genesis.slot(startingFrom: time))
    case .reservationsLapsed(let trades):
      for trade in trades { machine.lapse(trade, present: genesis.slot(containing: now)) }
    case .moveLeases(let moves):
      prunePlacements(now: now)
      for move in moves { machine.move(move.trade, to: move.machine, tie: .none) }
    case .reviewOffers(let yielding): reviewOffers(now: now, yielding: yielding)
    case .suspended(let offers, let relisted):
      machine.relisted = relisted
      setSuspendedOffers(offers, now: now)
    case .resales(let listings): setResaleListings(listings)
    }
  }
}
