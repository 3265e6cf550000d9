import Accounts
import Channels
import EVM
import Leases
import Market
import Records
import Settlement

/// What the owners do in a run with deposits, and what goes wrong.
extension LedgerSimulation {
  static let payout = EVMAddress(constant: "0x9999999999999999999999999999999999990001")
  static let startingMicros: Int64 = 1_000_000_000
  private static let tradingDays: Int64 = 12
  private static let startingGas: Wei = 10_000_000_000_000_000

  /// Where an owner withdraws its wallet to.
  static func savings(of owner: Owner) -> EVMAddress {
    EVMAddress(bytes: [UInt8](repeating: 0x55, count: 19) + [UInt8(owner.number)]) ?? payout
  }

  /// Schedules the whole run.
  ///
  /// - Returns: when it is over.
  func planDeposits() -> Timestamp {
    var policy = MoneyPolicy()
    policy.rules.backoff.longestMilliseconds = Self.hour
    var providerPolicy = policy
    providerPolicy.hasWorker = true
    providerPolicy.strangerMicros = 0
    providerPolicy.earlyEnd = happens(oneIn: 2) ? .wholeWindow : .timeUsed
    addWalletOwner(policy: providerPolicy, payout: Self.payout)
    let customers = (0..<3).map { _ in addWalletOwner(policy: policy) }

    let span = Self.tradingDays * Self.day
    for customer in customers {
      for _ in 0..<6 { after(draw(0...span)) { [self] in rentSeveralTimes(by: customer) } }
    }
    for cheat in Owner.Cheat.withDeposit {
      after(draw(0...span - Self.day)) { [self] in prepayAndRent(by: addWalletOwner(policy: policy, cheat: cheat)) }
    }
    // Each period has one event, so that two nodes never lose the same document at the same time.
    for period in 0..<Self.tradingDays / 4 {
      after(period * 4 * Self.day + draw(0...Self.day)) { [self] in disturbWallet(of: pick([provider] + customers)) }
    }
    for _ in 0..<30 { after(draw(0...span)) { [self] in disturbChain() } }
    after(span) { [self] in isNetworkFaulty = false }
    after(span + Self.day) { [self] in finish(customers) }
    return now + span + 12 * Self.day
  }

  @discardableResult
  private func addWalletOwner(policy: MoneyPolicy, payout: EVMAddress? = nil, cheat: Owner.Cheat? = nil) -> Owner {
    var wallet = WalletPolicy()
    wallet.payout = payout
    wallet.gasRateMicros = 4_000_000_000
    wallet.pollMilliseconds = 10 * Self.minute
    let owner = addOwner(policy: policy, cheat: cheat, wallet: wallet)
    owner.purse.logRange = Int(draw(500...50_000))
    chain.change(now: now) { state in
      for address in owner.purse.addresses {
        state.gas[address] = Self.startingGas
        state.tokens[address] = payout == nil ? Self.startingMicros : 0
      }
    }
    return owner
  }

  // MARK: Renting

  /// Several purchases in a row share a channel, and top it up.
  private func rentSeveralTimes(by customer: Owner) {
    for _ in 0..<draw(1...3) { after(draw(0...2 * Self.hour)) { [self] in prepayAndRent(by: customer) } }
  }

  /// Does what a node does for a bid: it makes the deposit, waits for the provider's receipt, and buys.
  private func prepayAndRent(by renter: Owner) {
    let gpus = draw(1...3)
    let slots = draw(renter.cheat == nil ? 1...4 : 4...8)
    let seconds = slots * provider.policy.rules.slotMilliseconds / 1000
    guard renter.core != nil, let terms = depositTerms, let total = Self.price.total(gpus: gpus, seconds: seconds)
    else {
      return
    }
    let ticket = draw(0...(.max))
    renter.purse.purchases[ticket] = Purchase(
      provider: provider.key, terms: terms, micros: total.micros, requiresCover: true)
    post(.asked(provider.key, opens: false), to: renter)
    let deadline = now + 20 * Self.minute

    func attempt() {
      wakeWallets(of: renter)
      let deal = sell(gpus: gpus, slots: slots, to: renter)
      guard deal != nil || now > deadline else { return after(15_000, on: renter, attempt) }
      renter.purse.purchases[ticket] = nil
      guard let deal else { return }
      let moment = draw(deal.sale.terms.start - now...deal.sale.terms.end - now - 20 * Self.minute / 2)
      if renter.cheat == .signsNoVouchers { abandonWallet(of: renter) }
      after(moment) { [self] in renter.cheat == nil ? disturb(deal) : cheatWithDeposit(in: deal) }
    }
    after(10_000, on: renter, attempt)
  }

  private func disturb(_ deal: Deal) {
    switch draw(1...10) {
    case 1: giveBack(deal)
    case 2: crash(deal.renter, for: draw(Self.minute...20 * Self.minute))
    case 3: crash(provider, for: draw(Self.minute...20 * Self.minute))
    case 4: claimEarly(from: deal.renter)
    case 5: stealCover(of: deal.renter)
    default: break
    }
  }

  /// The highest vouchers that the provider has from a renter.
  private func vouchers(of renter: Owner) -> [Voucher] {
    let channels = provider.core?.walletDemand(now: now).channels ?? [:]
    return channels.sorted { $0.key < $1.key }.filter { $0.value.node == renter.key }.map(\.value.voucher)
  }

  /// The owner of the payout address redeems vouchers in the middle of a lease, behind the back of both nodes.
  private func claimEarly(from renter: Owner) {
    chain.change(now: now) { state in
      for voucher in vouchers(of: renter) where state.redeem(voucher, totalMicros: voucher.totalMicros, by: Self.payout)
      {
        count(.earlyClaim)
      }
      state = state.applying(.payout(Self.payout, micros: 0), from: Self.payout, at: now) ?? state
    }
  }

  // MARK: Faults

  private func disturbChain() {
    let length = draw(Self.minute...4 * Self.hour)
    switch draw(1...4) {
    case 1:
      chain.change(now: now) { $0.isPaused = true }
      after(length) { [self] in chain.change(now: now) { $0.isPaused = false } }
    case 2:
      chain.requiredPriorityFee = draw(2...20) * ModelChain.suggestedPriorityFee
      after(length) { [self] in
        chain.requiredPriorityFee = 0
        mine()
      }
    default:
      guard let owner = pick(owners) else { return }
      owner.purse.serverFault = pick(Purse.ServerFault.allCases)
      after(length) { owner.purse.serverFault = nil }
    }
  }

  /// A node replaces its key or loses its disk, soon after a purchase.
  private func disturbWallet(of chosen: Owner?) {
    guard let owner = chosen, owner.core != nil, let renter = owner === provider ? pick(Array(owners[1...3])) : owner
    else { return }
    prepayAndRent(by: renter)
    let hasBackup = happens(oneIn: 2)
    owner.backup = hasBackup ? owner.disk : [:]
    owner.purse.backup = hasBackup ? owner.purse.disk : [:]
    after(draw(10 * Self.minute...2 * Self.hour)) { [self] in
      guard owner.core != nil else { return }
      if happens(oneIn: 3) { return rotate(owner) }
      count(hasBackup ? .backupRestore : .keyRestore)
      stop(owner)
      owner.disk = owner.backup
      owner.purse.disk = owner.purse.backup
      after(draw(Self.minute...3 * Self.hour)) { [self] in start(owner, isRestored: true) }
    }
  }

  /// One customer makes a last deposit with a provider that then vanishes for days. In the end, all withdraw.
  private func finish(_ customers: [Owner]) {
    guard let customer = pick(customers) else { return }
    prepayAndRent(by: customer)
    after(2 * Self.hour - 20 * Self.minute) { [self] in
      if happens(oneIn: 2) { crash(provider, for: 3 * Self.day) }
    }
    for owner in customers + [provider] {
      after(owner === provider ? 9 * Self.day : 7 * Self.day) { [self] in
        guard !owner.purse.cores.isEmpty else { return }
        owner.purse.cores[0].withdraw(to: Self.savings(of: owner), now: now)
        wakeWallets(of: owner)
      }
    }
  }

  // MARK: Cheats

  private func cheatWithDeposit(in deal: Deal) {
    let cheat = deal.renter
    switch cheat.cheat {
    case .signsNoVouchers:
      after(deal.sale.terms.end - now) { [self] in withdrawEverything(of: cheat) }
    case .withdrawsInLease:
      // Its node does not learn of the notice, so it keeps signing vouchers.
      closeWallets(of: cheat)
      cheat.purse.policy = nil
      withdrawEverything(of: cheat)
    default: break
    }
  }

  private func abandonWallet(of cheat: Owner) {
    closeWallets(of: cheat)
    cheat.purse.policy = nil
    post(.walletsClosed, to: cheat)
  }

  /// Gives notice for all that has not been claimed, and takes it the moment that the notice runs out.
  private func withdrawEverything(of cheat: Owner) {
    func perform(_ action: WalletAction, in channel: Channel) {
      chain.change(now: now) { $0 = $0.applying(action, from: channel.payer, at: now) ?? $0 }
    }
    for (_, channel) in fundedChannels.sorted(by: { $0.key < $1.key })
    where cheat.purse.addresses.contains(channel.payer) {
      count(.dishonestWithdrawal)
      perform(.notice(channel, micros: chain.latest.unclaimed(channel)), in: channel)
      after(channel.terms.noticeSeconds * 1000) { perform(.withdrawal(channel, micros: 0), in: channel) }
    }
  }

  /// A new node presents another renter's vouchers as its own, and tries to buy with that deposit.
  private func stealCover(of victim: Owner) {
    let thief = addOwner(policy: victim.policy, cheat: .replaysVouchers)
    connect(thief, provider)
    let copies = vouchers(of: victim).map { $0.signed(by: thief.identity, network: Self.network) }
    send(.account(AccountMessage(vouchers: copies).encoded()), from: thief, to: provider.key)
    after(10 * Self.minute) { [self] in
      if !copies.isEmpty { count(.replayedVoucher) }
      require(
        sell(gpus: 1, slots: 1, to: thief) == nil, "a deposit covers only its own renter", "cheat \(thief.number)")
      stop(thief)
    }
  }
}
