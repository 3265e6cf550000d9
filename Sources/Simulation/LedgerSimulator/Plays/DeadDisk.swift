import Accounts
import Leases
import Market

/// Takes one party's disk away while leases run. Its backup, if it has one, is from before all of them.
struct DeadDisk {
  let world: World

  func schedule() {
    if !world.happens(oneIn: 3) { world.honestOwners.forEach(FaultMoves(world: world).backUp) }
    let provider = world.providers[0]
    let formerSettings = provider.settings
    provider.settings.policy.earlyEnd = formerSettings.policy.earlyEnd == .timeUsed ? .wholeWindow : .timeUsed
    provider.node?.post(.policy(provider.settings.policy))
    provider.node?.leases.publishListing()
    let hitsProvider = world.happens(oneIn: 2)
    world.after(world.draw(20 * .minute...80 * .minute)) {
      RunnerMoves(world: world).workspaceRental.play()
      world.after(7 * .minute) { strike(hitsProvider ? provider : nil, returningTo: formerSettings) }
    }
  }

  /// Tries each minute until a restore is possible.
  ///
  /// - Parameter provider: nil for a renter.
  private func strike(_ provider: Owner?, returningTo settings: Settings) {
    let running = world.deals.filter {
      $0.renter.role == .customer && $0.renter.openLease($0)?.record.isAccepted == true
    }
    let withWorkspace = running.first { $0.renter.disk.runners.workspace.rental == $0.trade }
    let victim = provider ?? (withWorkspace ?? world.pick(running))?.renter ?? world.customers[0]
    let isLate = world.time > world.start + 100 * .minute
    if isLate || running.contains(where: { $0.involves(victim) }) { FaultMoves(world: world).restore(victim) }
    guard victim.restoredAt != nil else {
      if world.time < world.horizon { world.after(.minute) { strike(provider, returningTo: settings) } }
      return
    }
    if let provider, let machine = provider.machine {
      provider.settings.policy.earlyEnd = settings.policy.earlyEnd
      // Its node is still running if another move has taken the run's one restore.
      provider.node?.post(.policy(provider.settings.policy))
      provider.node?.leases.publishListing()
      provider.settings.standing = settings.standing
      world.did(.machine, by: provider, "loses its worker's disk, and again \(provider.settings)")
      machine.loseDisk()
      world.after(world.draw(5000...(.slot)), machine.start)
    }
    // Later leases as well, which have lost no files that would excuse the rest.
    let open = world.deals.filter { $0.involves(victim) && $0.renter.role == .customer && world.time < $0.terms.end }
    for deal in open where world.happens(oneIn: 2) {
      let leavingTime = max(world.time, deal.terms.start) + world.draw(.minute...2 * .slot)
      world.after(leavingTime - world.time) { deal.renter.end(deal) }
    }
  }
}
