import Channels
import EVM
import Market
import ProviderTerms

/// Mines the transactions that wallets send, and undoes some of them.
final class Miner {
  static let asset = Asset(chainID: 31337, token: EVMAddress(constant: "0x7000000000000000000000000000000000000001"))
  static let startingMicros = 1000 * Int64.dollar
  private static let startingGas: Wei = 10_000_000_000_000_000

  let chain = ModelChain()
  private unowned let world: World
  private var fundedChannels: [Channel] = []
  /// When transactions were last undone.
  private(set) var reorganisedAt = Timestamp.zero

  init(world: World) { self.world = world }

  /// Moves an owner's savings back into its wallet, with new gas.
  func refill(_ owner: Owner, adding micros: Int64 = 0, withGas: Bool = true) {
    guard let wallet = owner.addresses.first else { return }
    chain.change(now: world.time) { state in
      let saved = state.tokens.removeValue(forKey: owner.savings) ?? 0
      state.tokens[wallet, default: 0] += saved + micros
      guard withGas else { return }
      for address in [wallet] + (owner.node?.wallets?.lowOnGas ?? []) { state.gas[address] = Self.startingGas }
    }
    world.after(12_000) { owner.node?.wallets?.wake() }
  }

  /// The channels for which a deposit was ever mined.
  func channels(from payer: Owner) -> [Channel] {
    let addresses = payer.addresses
    return fundedChannels.filter { addresses.contains($0.payer) }
  }

  private func channels(from payer: Owner, to payee: Owner) -> [Channel] {
    channels(from: payer).filter { $0.terms.payout == payee.savings }
  }

  /// What one owner's deposits with another hold, spent or not.
  func depositedMicros(by payer: Owner, with payee: Owner) -> Int64 {
    channels(from: payer, to: payee).sum { chain.latest.channels[$0.id]?.balanceMicros ?? 0 }
  }

  /// What one owner has collected from another's deposits.
  func collectedMicros(from payer: Owner, by payee: Owner) -> Int64 {
    channels(from: payer, to: payee).sum { chain.latest.channels[$0.id]?.claimedMicros ?? 0 }
  }

  /// What one owner could still collect from another's deposits with the vouchers that it holds.
  func collectibleMicros(from payer: Owner, by payee: Owner) -> Int64 {
    channels(from: payer, to: payee).sum { channel in
      guard let state = chain.latest.channels[channel.id] else { return 0 }
      return state.spentMicros(voucherMicros: payee.papers.voucherMicros[channel.id] ?? 0) - state.claimedMicros
    }
  }

  /// Calls the contract without a node.
  func perform(_ action: WalletAction, from sender: EVMAddress) {
    chain.change(now: world.time) { $0 = $0.applying(action, from: sender, at: world.time) ?? $0 }
  }

  /// Claims a whole voucher without a node.
  func collect(_ voucher: Voucher, by payee: Owner) {
    chain.change(now: world.time) { _ = $0.redeem(voucher, totalMicros: voucher.totalMicros, by: payee.savings) }
  }

  func broadcast(_ submission: ModelChain.Submission) throws(ChainError) {
    if try chain.submit(submission) { world.count(.replacement) }
    world.after(world.draw(0...4000), mine)
  }

  func mine() {
    let before = chain.blocks.count
    chain.mine(now: world.time)
    for action in chain.blocks.dropFirst(before).compactMap(\.successfulAction) { note(action) }
    guard world.isFaulty, chain.blocks.count > before, world.happens(oneIn: 10) else { return }
    // Most are undone before they are confirmed, and some afterwards.
    let number = ModelChain.number(at: world.time)
    world.after(world.draw(world.happens(oneIn: 2) ? 2000...6000 : 10_000...40_000)) { [self] in
      guard chain.reorganize(from: number, keepsTransactions: world.happens(oneIn: 2)) else { return }
      world.log("the chain reorganises")
      reorganisedAt = world.time
      world.count(.reorganisation)
      world.after(world.draw(0...20_000), mine)
    }
  }

  private func note(_ action: WalletAction) {
    func log(_ verb: String, _ micros: Int64, in channel: Channel) {
      func name(_ wallet: EVMAddress) -> String {
        world.owners.first { $0.addresses.contains(wallet) }?.description ?? ""
      }
      world.log(
        "  chain: \(verb) of \(money(micros)) in the channel of \(world.text(channel.salt.openedAt)), \(name(channel.payer)) to \(name(channel.terms.claimant))"
      )
    }
    if let channel = action.fundedChannel, !fundedChannels.contains(channel) { fundedChannels.append(channel) }
    switch action {
    case .deposit(let channel, let micros): log("deposit", micros, in: channel)
    case .sponsoredDeposit(let signed):
      world.count(.sponsoredDeposit)
      log("sponsored deposit", signed.micros, in: signed.channel)
    case .withdrawal(let channel, let micros):
      world.count(.withdrawalAfterNotice)
      log("withdrawal", micros, in: channel)
    case .refund(let channel, let micros):
      world.count(.refund)
      log("refund", micros, in: channel)
    case .notice(let channel, let micros): log("notice", micros, in: channel)
    case .claim(let claims):
      for claim in claims { log("total claim", claim.totalMicros, in: claim.voucher.channel) }
    case .payout, .transfer, .gasTransfer: break
    }
  }
}
