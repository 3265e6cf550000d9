import Market

/// A machine of a cluster, as far as standing offers depend on it.
package struct PlannedMachine: Hashable, Sendable {
  package var gpus: [GPUClassIndex: Int64]
  /// The owner's attributes with the machine's driver.
  package var attributes: Attributes
  /// The end of its power event; in the past without one.
  package var shedUntil: Timestamp

  package init(gpus: [GPUClassIndex: Int64], attributes: Attributes = Attributes(), shedUntil: Timestamp = .zero) {
    self.gpus = gpus
    self.attributes = attributes
    self.shedUntil = shedUntil
  }
}

/// Each machine of a cluster is planned by itself. Machines that are alike share the work of pricing their hours.
extension Situation {
  private struct Kind: Hashable {
    let machine: PlannedMachine
    /// The positions of the standing offers that apply to it.
    let offers: [Int]
  }

  /// The machines in groups that are alike, each with the situation of one of them. Without a cluster there is one.
  package var machineGroups: [(situation: Situation, machines: [MachineName])] {
    guard let cluster else { return [(self, [.sole])] }
    let order = offerOrder
    var groups: [Kind: [MachineName]] = [:]
    for (name, machine) in cluster {
      let applicable = order.filter { offers[$0].machines?.contains(name) ?? true }
      groups[Kind(machine: machine, offers: applicable), default: []].append(name)
    }

    let situations = groups.map { kind, names in
      var situation = self
      situation.cluster = nil
      situation.applicableOffers = kind.offers
      situation.machine = kind.machine.gpus
      situation.attributes = kind.machine.attributes
      situation.shedUntil = max(shedUntil, kind.machine.shedUntil)
      return (situation: situation, machines: names.sorted())
    }
    return situations.sorted { $0.machines[0] < $1.machines[0] }
  }

  /// The shares of all machines, added up.
  var clusterShares: [Share] {
    var totals: [Share.ID: Int64] = [:]
    for (situation, machines) in machineGroups {
      for share in situation.shares { totals[share.id, default: 0] += share.gpus * Int64(machines.count) }
    }
    return offerOrder.flatMap { position in
      let ids = totals.keys.filter { $0.number == position }.sorted { $0.gpuClass < $1.gpuClass }
      return ids.map { Share(id: $0, offer: offers[position], gpus: totals[$0] ?? 0) }
    }
  }

  /// A standing offer that names a machine comes before those for all machines.
  private var offerOrder: [Int] {
    offers.indices.filter { offers[$0].machines != nil } + offers.indices.filter { offers[$0].machines == nil }
  }
}
