import Accounts
import Channels
import Leases
import Market
import ProviderTerms

/// How a node with a fresh key tries to use or block GPUs without paying.
enum Cheat: CaseIterable {
  /// It uses its leases and signs for them.
  case neverPays
  /// It disappears once it has a shell.
  case vanishes
  /// The same, with a lease that runs unattended.
  case vanishesUnattended
  /// It buys, and never comes.
  case staysAway
  /// It lets its start command run, and never checks the machine.
  case skipsCheck
  case booksAhead, givesBack, reportsFalsely, backdatesEnd, postdatesEnd
  /// It lists its hours at an absurd price, and ends the lease.
  case blocksByReselling
  /// It resells its hours to another of its keys, which never pays.
  case resellsToItself
  /// It makes a deposit, pays nothing from it, and withdraws it.
  case signsNoVouchers
  /// It gives notice for its whole deposit while its lease runs.
  case withdrawsInLease
  /// It borrows against hours that its deposit has paid for, and then gives notice for the deposit.
  case withdrawsAfterBorrowing
  /// It presents another renter's vouchers as its own.
  case replaysVouchers

  var makesDeposit: Bool { [.signsNoVouchers, .withdrawsInLease, .withdrawsAfterBorrowing].contains(self) }
}

/// What dishonest renters do.
struct StrangerMoves {
  private static let maximumStrangers = 8
  private static let absurdPrice = 900 * Int64.dollar

  let world: World

  var all: [Move] {
    [
      Move("cheat", .stranger, weight: 6, play: arrive), Move("take hours back", .stranger, play: takeBack),
      Move("bid and fall silent", .stranger, play: bidAndFallSilent),
    ]
  }

  /// A bid rests until the provider lowers its price. The bidder then misses the proposal, or holds back its answer.
  private func bidAndFallSilent() {
    let provider = world.providers[0]
    guard provider.settings.standing?.price.hasPrefix("index") == false, world.happens(oneIn: 2),
      world.owners.compactMap(\.cheat).count < Self.maximumStrangers
    else { return }
    let bidder = join(.staysAway)
    let hours = world.hours(gpus: world.draw(1...4), slots: world.draw(6...60), after: world.draw(.slot...(.hour)))
    world.after(15_000) { bidder.buy(hours.bid(in: world, atMost: 1_400_000)) }
    world.after(30_000) {
      provider.settings.sell(at: "1.40")
      world.did(.offers, by: provider, "now \(provider.settings)")
      provider.node?.supply?.applySettings()
      bidder.node?.duringNextEntry = {
        world.log("\(bidder) falls silent")
        bidder.crash(for: world.draw(30_000...30 * .minute))
      }
    }
  }

  private func arrive() {
    let earlier = world.owners.compactMap(\.cheat)
    let provider = world.providers[0].settings
    let onCredit = Cheat.allCases.filter { !$0.makesDeposit && $0 != .replaysVouchers }
    let usesDeposit = provider.wallet != nil && (provider.policy.strangerMicros == 0 || world.happens(oneIn: 4))
    let suitable =
      usesDeposit
      ? Cheat.allCases.filter { !onCredit.contains($0) } : onCredit + [.blocksByReselling, .resellsToItself]
    // Keys are free, so what has been tried once is tried again.
    guard earlier.count < Self.maximumStrangers, let cheat = world.pick(world.happens(oneIn: 3) ? earlier : suitable)
    else { return }
    // A crowd bids at the same moment, before the provider has counted any of its leases.
    let count = world.happens(oneIn: 12) ? Self.maximumStrangers - earlier.count : 1
    for _ in 0..<count {
      let stranger = join(cheat)
      world.after(15_000) { cheat == .replaysVouchers ? replayVouchers(as: stranger) : buy(as: stranger) }
    }
  }

  private func join(_ cheat: Cheat) -> Owner {
    var settings = Settings()
    if cheat.makesDeposit { settings.wallet = world.providers[0].settings.wallet }
    let stranger = world.add(.stranger(cheat), settings)
    world.did(.stranger, by: stranger, "\(cheat)")
    world.after(10 * .minute) { if !world.deals.contains(where: { $0.renter === stranger }) { stranger.stop() } }
    world.after(90 * .minute, stranger.stop)
    return stranger
  }

  private func buy(as stranger: Owner) {
    let delay = stranger.cheat == .booksAhead ? world.draw(.hour...2 * .hour) : 0
    let resells = stranger.cheat == .blocksByReselling || stranger.cheat == .resellsToItself
    let isLong = resells || (stranger.cheat?.makesDeposit == false && world.happens(oneIn: 2))
    let hours = world.hours(gpus: world.draw(1...4), slots: world.draw(isLong ? 60...200 : 4...16), after: delay)
    var bid = hours.bid(in: world, atMost: RentingMoves.priceLimit)
    if world.drawInterruptible() { bid.acceptInterruptions() }
    bid.minimumGPUs = 1
    stranger.buy(bid) { deal in
      if stranger.cheat == .staysAway { stranger.stop() }
      if stranger.cheat == .vanishesUnattended { RentingMoves(world: world).leaveUnattended(deal) }
      if stranger.cheat == .withdrawsAfterBorrowing { borrow(against: deal) }
      if stranger.cheat == .signsNoVouchers {
        stranger.settings.wallet = nil
        stranger.node?.post(.walletsClosed)
      }
      world.after(deal.terms.start - world.time + world.draw(.minute...(resells ? 2 : 18) * .minute)) { betray(deal) }
    }
  }

  private func betray(_ deal: Deal) {
    let stranger = deal.renter
    guard stranger.openLease(deal) != nil else { return }
    switch stranger.cheat {
    case .vanishes, .vanishesUnattended: stranger.stop()
    case .givesBack: stranger.end(deal)
    case .reportsFalsely:
      stranger.report(deal)
      stranger.end(deal)
    case .backdatesEnd: forgeEnd(of: deal, at: deal.terms.start)
    case .postdatesEnd: forgeEnd(of: deal, at: deal.terms.end - 1000)
    case .blocksByReselling:
      stranger.resell(deal, at: Self.absurdPrice)
      world.after(10_000) { stranger.end(deal) }
    case .resellsToItself:
      guard let id = stranger.resell(deal, at: world.happens(oneIn: 2) ? 10_000 : 50 * .dollar) else { return }
      let puppet = join(.neverPays)
      world.after(15_000) { ClaimMoves(world: world).buyClaimedHours(of: id, by: puppet) }
    case .signsNoVouchers: world.after(deal.terms.end - world.time) { withdrawEverything(of: stranger) }
    case .withdrawsInLease, .withdrawsAfterBorrowing:
      // Its node does not learn of the notice, so it keeps signing vouchers.
      stranger.settings.wallet = nil
      withdrawEverything(of: stranger)
    default: break
    }
  }

  private func borrow(against deal: Deal) {
    let due = world.time + 10 * .minute
    guard let lender = world.pickRunning(world.customers),
      let id = deal.renter.pledge(deal, to: lender, for: .dollar / 10, due: due)
    else { return }
    world.after(30_000) { lender.instruct(.accept, on: id) }
    world.after(due - world.time + .minute) { lender.instruct(.foreclose, on: id) }
  }

  private func forgeEnd(of deal: Deal, at time: Timestamp) {
    guard let host = deal.provider.node, let lease = deal.provider.openLease(deal) else { return }
    let end = End(trade: deal.trade, time: time, reason: .givenUp, fault: .renter)
    var record = LeaseRecord()
    record.insert(SignedEnd(end, by: deal.renter.market.identity, as: .renter, network: world.genesis.networkID))
    world.did(.ending, by: deal.renter, on: deal, "dates its end \(world.text(time))")
    deal.givenBackAt = world.time
    deal.renter.stop()
    host.post(.received(.lease(LeaseMessage(trade: deal.trade, record: record).encoded()), from: deal.renter.key))
    BudgetAudit(world: world).checkEndTime(of: deal, meteredUntil: lease.record.reading?.time ?? .zero)
  }

  /// Gives notice for all that has not been claimed, and takes it the moment that the notice runs out.
  private func withdrawEverything(of stranger: Owner) {
    let miner = world.miner
    world.did(.wallet, by: stranger, "gives notice for all its deposits")
    for channel in miner.channels(from: stranger) {
      miner.perform(.notice(channel, micros: miner.chain.latest.unclaimed(channel)), from: channel.payer)
      world.after(channel.terms.noticeSeconds * 1000) {
        miner.perform(.withdrawal(channel, micros: 0), from: channel.payer)
      }
    }
  }

  private func replayVouchers(as thief: Owner) {
    guard let host = world.providers[0].node else { return }
    let copies = host.channelUses.map { $0.voucher.signed(by: thief.market.identity, network: world.genesis.networkID) }
    host.post(.received(.account(AccountMessage(vouchers: copies).encoded()), from: thief.key))
    host.after(.minute) {
      world.require(host.accounts.coverMicros(of: thief.key) == 0, .ownDeposit, "\(thief) has cover")
      buy(as: thief)
    }
  }

  private func takeBack() {
    guard let deal = world.pick(world.deals.filter { $0.renter.cheat != nil && world.time < $0.terms.end }) else {
      return
    }
    deal.provider.end(deal)
  }
}
