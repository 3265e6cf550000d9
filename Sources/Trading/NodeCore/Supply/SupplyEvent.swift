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
  /// Make the moves of ``OwnOffers/strandedLeaseMoves(now:)``, and forget the placements that are over.
  case moveLeases([LeaseMove])
  /// Clear ``MachineCapacity/needsReview`` if ``OwnOffers/overpromised(now:yielding:)`` finds nothing.
  case reviewOffers(yielding: Set<OrderID>)
  /// These are the offers that the node has withdrawn for the machine's sake, and the leases whose released hours
  /// must not be offered again.
  case suspended([SuspendedOffer], relisted: Set<TradeID>)
  /// These are the hours under claims.
  case resales([ResaleListing])
}
