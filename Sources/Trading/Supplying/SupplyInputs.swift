import Accounts
import Leases
import Market
import NodeCore
import NodeCrypto
import Profiles
import ProviderTerms
import Standing

/// What decides the supply, besides the market's state: the owner's policy, the machines and the claims.
package struct SupplyInputs: Sendable {
  /// The standing offers and what their prices follow from. ``situation`` adds the rest.
  package var pricing: Situation
  package var policy: OfferPolicy
  /// The only machine, or the cluster as a whole; nil without a worker.
  package var machine: MachineStock?
  package var cluster: [MachineName: MachineStock]?
  package var powerEvent: PowerEvent?
  /// The leases on single GPUs that the owner has taken back. Those GPUs are missing from ``machine``.
  package var leasesOnOwnersGPUs: Set<TradeID> = []
  /// Nil until the ledger has reported all sales and ends from before the start. Until then only a power event changes
  /// offers: one that relists released hours would look like overselling.
  package var ledger: LedgerSupply?
  /// False until the owner's files and commands have been asked for prices.
  package var arePricesKnown = true
  /// Whether the owner is waiting for the offers to follow.
  package var isUrgent = false

  package init(pricing: Situation, policy: OfferPolicy) {
    self.pricing = pricing
    self.policy = policy
  }

  var availability: MachineAvailability { machine?.availability ?? MachineAvailability() }

  var canPlan: Bool { arePricesKnown && (machine == nil || machine?.gpus != nil) }

  /// What the standing offers are planned from.
  package var situation: Situation {
    var situation = pricing
    situation.machine = machine.map { $0.gpus ?? [:] }
    situation.minimumPrices = policy.minimumPrices
    situation.attributes = availability.addingDriver(to: policy.attributes)
    situation.cluster = cluster?.filter { !$0.value.availability.isDown }.mapValues { stock in
      PlannedMachine(gpus: stock.gpus ?? [:], attributes: stock.availability.addingDriver(to: policy.attributes))
    }
    guard let powerEvent else { return situation }
    if powerEvent.machines == nil { situation.shedUntil = powerEvent.until }
    for name in powerEvent.machines ?? [] { situation.cluster?[name]?.shedUntil = powerEvent.until }
    return situation
  }

  /// What all offers are held to: the owner's policy, the floor of idle work and the power event.
  package var effectivePolicy: OfferPolicy {
    var policy = policy
    for gpuClass in pricing.genesis.gpuClassIndices {
      policy.idlePrices[gpuClass] = pricing.idleEarnings[gpuClass].map(Price.init)
    }
    guard let powerEvent else { return policy }
    let end = pricing.genesis.slot(startingFrom: powerEvent.until)
    if powerEvent.machines == nil { policy.shedUntil = end }
    for name in powerEvent.machines ?? [] { policy.shedMachines[name] = end }
    return policy
  }
}

/// A time in which the owner sells nothing, to save power.
package struct PowerEvent: Equatable, Sendable {
  package let until: Timestamp
  /// The machines that it is limited to; nil if it concerns all.
  package let machines: Set<MachineName>?

  package init(until: Timestamp, machines: Set<MachineName>?) {
    self.until = until
    self.machines = machines
  }
}

/// What the ledger knows about the claims on this node's hours, and about its interruptible leases.
package struct LedgerSupply: Sendable {
  var listings: [ResaleListing] = []
  var summary: ClaimSummary?
  var isFeedRecovering = false
  var interruptibleSales: [Sale] = []
  var interruptions = InterruptionHistory()
}

extension LedgerSupply {
  package init(_ ledger: LedgerCore, now: Timestamp) {
    listings = ledger.listings(now: now)
    summary = ledger.accounts.claimSummary(now: now)
    isFeedRecovering = ledger.accounts.isFeedRecovering
    interruptibleSales = ledger.leases.interruptibleSales
    interruptions = ledger.leases.interruptions
  }
}
