import Accounts
import Channels
import EVM
import Market
import NodeCrypto

/// An owner's wallets, and the RPC server that they use.
struct Purse {
  enum ServerFault: CaseIterable {
    case down, lagging, wrongChain
  }

  /// Nil for an owner without a wallet.
  var policy: WalletPolicy?
  /// The present key, then those of replaced identities.
  var keys: [WalletKey] = []
  /// Empty while the node is down.
  var cores: [WalletCore] = []
  var disk: [EVMAddress: WalletMemory] = [:]
  var backup: [EVMAddress: WalletMemory] = [:]
  var nextRound: Timestamp?
  /// What the owner's bids wait for, by a number.
  var purchases: [Int64: Purchase] = [:]
  var serverFault: ServerFault?
  /// The most blocks that the server searches at a time.
  var logRange = Int.max

  var addresses: [EVMAddress] { keys.map(EVMAddress.init(of:)) }
}

/// The wallets' rounds, carried out on the model of a chain.
extension LedgerSimulation {
  static let asset = Asset(chainID: 31337, token: EVMAddress(constant: "0x7000000000000000000000000000000000000001"))

  /// Opens a node's wallets, before its ledger starts.
  func openWallets(of owner: Owner) {
    guard let policy = owner.purse.policy else { return }
    let key = WalletKey(of: owner.identity, network: Self.network)
    let present = EVMAddress(of: key)
    if owner.purse.addresses.first != present { owner.purse.keys.insert(key, at: 0) }
    owner.purse.cores = zip(owner.purse.keys, owner.purse.addresses).map { key, address in
      WalletCore(
        key: key, asset: Self.asset, policy: policy, successor: address == present ? nil : present,
        memory: owner.purse.disk[address] ?? WalletMemory())
    }
    for core in owner.purse.cores { post(.wallet(core.report(isFresh: false)), to: owner) }
    wakeWallets(of: owner)
  }

  func closeWallets(of owner: Owner) {
    owner.purse.cores = []
    owner.purse.nextRound = nil
    owner.purse.purchases = [:]
  }

  func wakeWallets(of owner: Owner, after pause: Int64 = 0) {
    guard let earliest = owner.purse.cores.first?.earliestRound else { return }
    let due = max(now + pause, earliest)
    guard due < owner.purse.nextRound ?? .maximum else { return }
    owner.purse.nextRound = due
    after(due - now, on: owner) { [self] in
      guard owner.purse.nextRound == due else { return }
      owner.purse.nextRound = nil
      runRounds(of: owner)
    }
  }

  private func runRounds(of owner: Owner) {
    for index in owner.purse.cores.indices {
      var core = owner.purse.cores[index]
      let server = ModelServer(self, owner: owner, wallet: core.address, now: now)
      core.runRound(on: server, host: server, now: now)
      guard !server.isKilled else {
        count(.killedInRound)
        return crash(owner, for: draw(1000...2 * Self.minute))
      }
      owner.purse.cores[index] = core
    }
    guard let present = owner.purse.cores.first else { return }
    if owner === provider { depositTerms = present.publishedTerms }
    wakeWallets(of: owner, after: owner.purse.cores.map { $0.pause(now: now) }.min() ?? 0)
  }

  /// What an owner's ledger needs, with the provider's profile and the owner's bids.
  func walletDemand(of owner: Owner) -> WalletDemand {
    var demand = owner.core?.walletDemand(now: now) ?? WalletDemand(node: owner.key)
    for (index, rental) in demand.rentals.enumerated() where rental.provider == provider.key {
      demand.rentals[index].terms = depositTerms
      demand.rentals[index].isConnected = owner.links.contains(provider.number)
    }
    for (_, purchase) in owner.purse.purchases.sorted(by: { $0.key < $1.key }) { demand.add(purchase) }
    return demand
  }

  /// Hands a transaction to the chain.
  func broadcast(_ submission: ModelChain.Submission) throws(ChainError) {
    if try chain.submit(submission) { count(.replacement) }
    after(draw(0...4000)) { [self] in mine() }
  }

  func mine() {
    guard chain.hasWaiting else { return }
    let before = chain.blocks.count
    chain.mine(now: now)
    for block in chain.blocks.dropFirst(before) {
      guard let (submission, hasSucceeded) = block.mined, hasSucceeded else { continue }
      switch submission.call.action {
      case .deposit(let channel, _): fundedChannels[channel.id] = channel
      case .withdrawal: count(.withdrawalAfterNotice)
      case .refund: count(.refund)
      case .notice, .claim, .payout, .transfer, .gasTransfer: break
      }
    }
    guard isNetworkFaulty, chain.blocks.count > before, happens(oneIn: 10) else { return }
    // Most are undone before they are confirmed, and some afterwards.
    let number = ModelChain.number(at: now)
    after(happens(oneIn: 2) ? draw(2000...6000) : draw(10_000...40_000)) { [self] in
      if chain.reorganize(from: number, keepsTransactions: happens(oneIn: 2)) { count(.reorganisation) }
      after(draw(0...20_000)) { self.mine() }
    }
  }
}
