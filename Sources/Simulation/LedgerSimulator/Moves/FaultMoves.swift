import Accounts
import Leases
import Market
import NodeCore
import Settlement

/// What happens to nodes, their keys, the network and the chain.
struct FaultMoves {
  let world: World

  var all: [Move] {
    [
      Move("crash", .crash, weight: 3, "POST stop", play: crash),
      Move("partition", .crash, play: partition),
      Move("fill the disk", .crash, play: fillDisk),
      Move("back up", .restore) { world.honestOwners.forEach(backUp) },
      Move("restore", .restore, "POST key/resume", "POST accounts/{node}/accept") {
        world.pickRunning(world.honestOwners).map(restore)
      },
      Move("rotate", .rotation, weight: 2, "POST key/rotate", play: rotate),
      Move("disturb the chain", .wallet, weight: 2, play: disturbChain),
    ]
  }

  private func crash() {
    guard let owner = world.pickRunning(world.honestOwners) else { return }
    let length = world.draw(
      world.happens(oneIn: 2) ? 100...10_000 : 2 * .minute...(owner.role == .provider ? 20 : 50) * .minute)
    world.did(.crash, by: owner, "crashes")
    owner.crash(for: length)
    guard length > .minute, let deal = world.pickLease(where: { $0.provider === owner }),
      let lease = deal.renter.openLease(deal), lease.state(now: world.time) == .ready
    else { return }
    world.did(.crash, by: deal.renter, on: deal, "cannot get in")
    world.count(.lockout)
    // An unattended lease keeps working for its renter.
    if !lease.record.isUnattended {
      deal.lockouts.append(Period(since: world.time, until: world.time + length))
    }
    deal.renter.node?.post(.lease(.entered(deal.trade, .unreachable)))
  }

  private func partition() {
    guard let owner = world.pickRunning(world.honestOwners) else { return }
    let length = world.draw(5000...10 * .minute)
    world.did(.crash, by: owner, "is cut off for \(length / 1000) s")
    owner.outages.append(Period(since: world.time, until: world.time + length))
    world.network.partition([[owner.market]], breaking: 100)
    world.after(length, world.network.heal)
  }

  private func fillDisk() {
    guard let owner = world.pickRunning(world.honestOwners), !owner.market.isStoreFailing else { return }
    let length = world.draw(1000...2 * .minute)
    world.did(.crash, by: owner, "has a full disk for \(length / 1000) s")
    owner.diskFullUntil = world.time + length
    owner.outages.append(Period(since: world.time, until: owner.diskFullUntil))
    owner.market.isStoreFailing = true
    world.after(length) { owner.market.isStoreFailing = false }
  }

  func backUp(_ owner: Owner) {
    guard owner.market.store.isIdle else { return }
    world.did(nil, by: owner, "makes a backup")
    owner.backup = (owner.disk, owner.market.store)
  }

  /// Two nodes that both lose their disks can lose a document for good, so a run has one restore.
  func restore(_ owner: Owner) {
    guard world.owners.allSatisfy({ $0.restoredAt == nil }), owner.node != nil, owner.hasPublishedItsFeed else {
      return
    }
    world.did(.restore, by: owner, "is restored from \(owner.backup == nil ? "its key" : "its backup")")
    owner.crash(for: world.draw(5000...2 * .minute))
    owner.restore()
    world.after(.slot) { resume(owner) }
  }

  /// Tells a restored node that nothing more will come back, where that is true.
  func resume(_ owner: Owner) {
    guard let accounts = owner.node?.accounts, owner.hasPublishedItsFeed else { return }
    owner.market.post(.trustStore(endingAt: owner.market.ask { $0.feeds.head(of: owner.key).sequence }))
    for other in world.honestOwners {
      if case .missingReadings? = accounts.doubt(about: other.key) { owner.perform(.acceptBalance(other.key)) }
    }
  }

  /// Open leases block a rotation, so their renters may resell and end them first.
  private func rotate() {
    guard let owner = world.pickRunning(world.happens(oneIn: 3) ? world.providers : world.honestOwners) else { return }
    guard world.happens(oneIn: 2) else { return replaceKey(of: owner, isForced: world.happens(oneIn: 6)) }
    for deal in world.deals where deal.involves(owner) {
      if world.happens(oneIn: 3) { deal.renter.resell(deal, at: 3 * .dollar) }
      world.after(5000) { deal.renter.end(deal) }
    }
    world.after(owner.role == .provider ? 30_000 : 6 * .minute) { replaceKey(of: owner) }
  }

  private func replaceKey(of owner: Owner, isForced: Bool = false) {
    guard let node = owner.node, owner.market.ask({ $0.state == .running }),
      isForced || node.ledger.unfinishedBusiness(now: world.time).isEmpty
    else { return }
    world.did(.rotation, by: owner, isForced ? "rotates its key by force" : "rotates its key")
    owner.rotationTime = world.time
    owner.abandonedClaims.formUnion(owner.recordedClaims.map(\.id).filter { node.accounts.claims[$0]?.status == nil })
    let successor = world.newIdentity()
    owner.market.successor = successor
    owner.backup = nil
    _ = owner.market.rotate(
      owner.market.ask { $0.nextHandover }.signed(by: successor, network: world.genesis.networkID))
    node.after(1000) { owner.crash(for: 1000) }
  }

  private func disturbChain() {
    guard let owner = world.pick(world.honestOwners.filter { $0.settings.wallet != nil }) else { return }
    let chain = world.miner.chain
    let length = world.draw(.minute...30 * .minute)
    switch world.draw(1...4) {
    case 1:
      world.did(.wallet, by: owner, "finds the token paused for \(length / 1000) s")
      chain.change(now: world.time) { $0.isPaused = true }
      world.after(length) { chain.change(now: world.time) { $0.isPaused = false } }
    case 2:
      world.did(.wallet, by: owner, "finds fees high for \(length / 1000) s")
      chain.requiredPriorityFee = world.draw(2...20) * ModelChain.suggestedPriorityFee
      world.after(length) {
        chain.requiredPriorityFee = 0
        world.miner.mine()
      }
    default:
      world.did(.wallet, by: owner, "has a faulty RPC server for \(length / 1000) s")
      owner.serverFault = world.pick(ModelServer.Fault.allCases)
      world.after(length) { owner.serverFault = nil }
    }
  }
}
