import Accounts
import Channels
import Gossip
import Leases
import Market
import NodeCrypto
import Records

/// The ledger's effects, carried out on a virtual disk and network.
extension LedgerSimulation {
  @discardableResult
  func addOwner(policy: MoneyPolicy, cheat: Owner.Cheat? = nil, wallet: WalletPolicy? = nil) -> Owner {
    let owner = Owner(number: owners.count, identity: newIdentity(), policy: policy, cheat: cheat)
    owner.purse.policy = wallet
    owners.append(owner)
    ownersByKey[owner.key] = owner
    start(owner)
    return owner
  }

  // MARK: Starting and stopping

  func start(_ owner: Owner, isRestored: Bool = false) {
    guard owner.core == nil else { return }
    let known = deals.filter { (owner === provider || $0.renter === owner) && $0.soldAt >= owner.feedStart }
    owner.life += 1
    owner.core = LedgerCore(
      identity: owner.identity, formerKeys: owner.formerKeys, network: Self.network, currency: "USD",
      policy: owner.policy, rows: owner.rows, trades: known.map { ($0.sale, $0.receipt) }, now: now)
    require(owner.core?.storeFaults.isEmpty == true, "what a node has stored can be read", "owner \(owner.number)")
    post(.history(formerKeys: owner.formerKeys, isFeedPartial: owner.feedStart > .zero), to: owner)
    followHandovers(owner)
    if isRestored { post(.restored, to: owner) }
    if owner === provider, let providerProfile { post(.profile(providerProfile), to: owner) }
    openWallets(of: owner)
    post(.start, to: owner)
    if owner === provider { connectWorker() }
    tick(owner, after: 5000)
  }

  /// The node loses what is not on its disk.
  func stop(_ owner: Owner) {
    owner.core = nil
    owner.timer = nil
    owner.life += 1
    owner.stopTimes.append(now)
    closeWallets(of: owner)
    // A node that is down no longer tries to get in.
    for deal in deals where deal.renter === owner { deal.lockouts.removeAll { $0.until > now } }
    disconnect(owner)
  }

  func disconnect(_ owner: Owner) {
    for other in owner.links { owners[other].links.remove(owner.number) }
    owner.links = []
  }

  /// Does something later, unless the node has stopped by then.
  func after(_ milliseconds: Int64, on owner: Owner, _ act: @escaping () -> Void) {
    let life = owner.life
    after(milliseconds) { if owner.life == life { act() } }
  }

  private func tick(_ owner: Owner, after milliseconds: Int64) {
    after(milliseconds, on: owner) { [self] in
      if isNetworkFaulty, happens(oneIn: 20) { disconnect(owner) }
      followHandovers(owner)
      post(.tick(connected: Set(owner.links.map { owners[$0].key })), to: owner)
      // A real node ticks every few seconds, which matters only while it is comparing an account.
      let isComparing = owner.links.contains { owner.core?.accounts.isShared(with: owners[$0].key) == false }
      tick(owner, after: isComparing ? Self.minute : 2 * Self.hour)
    }
  }

  func followHandovers(_ owner: Owner) {
    for (old, new) in handovers
    where ownersByKey[old] !== owner && (owner === provider || ownersByKey[old] === provider) {
      post(.handedOver(from: old, to: new), to: owner)
    }
  }

  // MARK: Events and effects

  func post(_ event: LedgerEvent, to owner: Owner) {
    var effects: [LedgerEffect] = []
    owner.core?.handle(event, now: now, into: &effects)
    carryOut(effects, of: owner)
  }

  /// - Returns: whether the account allows it.
  @discardableResult
  func perform(_ action: AccountAction, by owner: Owner) -> Bool {
    var effects: [LedgerEffect] = []
    guard (try? owner.core?.perform(action, now: now, into: &effects)) != nil else { return false }
    carryOut(effects, of: owner)
    return true
  }

  func carryOut(_ effects: [LedgerEffect], of owner: Owner) {
    for effect in effects {
      switch effect {
      case .write(let rows, let token): write(rows, token, of: owner)
      case .send(let message, let key): send(message, from: owner, to: key)
      case .refuse(let key, let error): require(false, "no valid message is refused", "\(key.short()): \(error)")
      case .lease(let effect): carryOut(effect, of: owner)
      case .needsSetup(let trade):
        after(0, on: owner) { [self] in post(.lease(.setUp(Setup(trade: trade, revision: 1))), to: owner) }
      case .limits(let limits): owner.limits = limits
      case .wakeWallet: wakeWallets(of: owner)
      case .sold, .publish: break
      }
    }
    setTimer(of: owner)
    if owner === provider { followClaimsSoon() }
    for key in owner.core?.wantedPeers ?? [] {
      guard let other = ownersByKey[key], other.key == key, other.core != nil else { continue }
      connect(owner, other)
    }
  }

  private func setTimer(of owner: Owner) {
    guard let wake = owner.core?.nextWake, wake < owner.timer ?? .maximum else { return }
    owner.timer = wake
    after(wake - now, on: owner) { [self] in
      guard owner.timer == wake else { return }
      owner.timer = nil
      post(.timer, to: owner)
    }
  }

  private func write(_ rows: [StoredRow], _ token: WriteToken?, of owner: Owner) {
    // A disk writes in order.
    owner.diskBusyUntil = max(now, owner.diskBusyUntil) + draw(1...30)
    after(owner.diskBusyUntil - now, on: owner) { [self] in
      for row in rows { owner.disk[Owner.RowKey(kind: row.kind, key: row.key)] = row.bytes == nil ? nil : row }
      if let token { post(.written(token), to: owner) }
    }
  }

  // MARK: The network

  func connect(_ one: Owner, _ other: Owner) {
    guard one.links.insert(other.number).inserted else { return }
    other.links.insert(one.number)
    for (receiver, sender) in [(one, other), (other, one)] {
      let key = sender.key
      after(0, on: receiver) { [self] in
        post(.greeted(key, sender === provider ? .worker : .byHand, .current), to: receiver)
      }
    }
  }

  func send(_ message: CounterpartyMessage, from sender: Owner, to key: NodeID) {
    guard let receiver = ownersByKey[key], receiver.key == key, sender.links.contains(receiver.number) else { return }
    let senderKey = sender.key
    let isFaulty = isNetworkFaulty && happens(oneIn: 30)
    for _ in 0..<(isFaulty ? draw(0...2) : 1) {
      after(isFaulty ? draw(1...20_000) : draw(20...200), on: receiver) { [self] in
        audit.note(message)
        post(.received(message, from: senderKey), to: receiver)
      }
    }
  }
}
