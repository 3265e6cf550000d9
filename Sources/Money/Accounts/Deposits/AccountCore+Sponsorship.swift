import Channels
import Market
import NodeCrypto

/// What the other node of an account has last said about paying gas. A restart forgets it, and it is said again.
struct HeardSponsorship: Sendable {
  let sponsorship: Sponsorship
  /// Since when it has asked for the same.
  let since: Timestamp
}

/// Carries the requests of renters without gas, and decides which of them this node pays for.
extension AccountCore {
  /// Whether a provider would submit this node's deposits. One that has not been asked yet is expected to.
  public func paysGas(_ provider: NodeID) -> Bool {
    guard versions[provider] ?? .current >= .sponsorship else { return false }
    return accounts[provider]?.heardSponsorship?.sponsorship.paysGas ?? true
  }

  /// Whether the present wallet's tokens could not follow the node to a new key.
  public var hasImmovableTokens: Bool { wallets.reports.values.contains { $0.hasImmovableTokens && !$0.isHandingOver } }

  /// What this node has to say to the other node of an account.
  func sponsorship(for account: Account) -> Sponsorship {
    var sponsorship = Sponsorship()
    sponsorship.paysGas = sponsors(account)
    let reports = wallets.reports.sorted { $0.key < $1.key }.map(\.value)
    sponsorship.deposit = reports.flatMap(\.authorizations).first { $0.channel.salt.hasProvider(among: account.keys) }
    let refunds = reports.flatMap(\.requestedRefunds).filter { $0.salt.hasProvider(among: account.keys) }
    sponsorship.refunds = refunds.prefix(Sponsorship.maximumRefunds).map(\.id)
    return sponsorship
  }

  private func sponsors(_ account: Account) -> Bool {
    guard let micros = wallets.reports.values.compactMap(\.sponsoringMicros).max(), policy.admits(account.keys) else {
      return false
    }
    return policy.isKnown(account.keys) || credit.spentMicros + micros <= policy.strangersMicros
  }

  /// The deposits that this node's wallet is to submit, the oldest request first.
  var requestedDeposits: [DepositAuthorization] {
    let requests = accounts.values.compactMap {
      account -> (order: (Timestamp, NodeID), signed: DepositAuthorization)? in
      guard let heard = account.heardSponsorship, let signed = heard.sponsorship.deposit else { return nil }
      let salt = signed.channel.salt
      guard salt.hasRenter(among: account.keys), salt.hasProvider(among: ownKeys), sponsors(account) else { return nil }
      // A channel that is being closed would only have to be refunded again.
      return wallets.statuses[signed.channel.id]?.isRetired == true ? nil : ((heard.since, account.node), signed)
    }
    return requests.sorted { $0.order < $1.order }.map(\.signed)
  }

  mutating func hear(_ sponsorship: Sponsorship, from node: NodeID, now: Timestamp, into effects: inout [AccountEffect])
  {
    guard sponsorship != accounts[node]?.heardSponsorship?.sponsorship else { return }
    accounts[node]?.heardSponsorship = HeardSponsorship(sponsorship: sponsorship, since: now)
    if sponsorship.hasRequests { effects.append(.wakeWallet) }
  }

  /// Sends a wallet's requests when they change, and again whenever it has read the chain, since messages can be lost.
  mutating func sendRequests(
    of report: WalletReport, after earlier: WalletReport?, now: Timestamp, into effects: inout [AccountEffect]
  ) {
    let asked = report.authorizations.map(\.channel) + report.requestedRefunds
    let askedBefore = earlier.map { $0.authorizations.map(\.channel) + $0.requestedRefunds } ?? []
    guard asked != askedBefore || (!asked.isEmpty && report.channels != nil) else { return }
    for node in accounts.keys.sorted() {
      let keys = accounts[node]?.keys ?? []
      guard (asked + askedBefore).contains(where: { $0.salt.hasProvider(among: keys) }) else { continue }
      accounts[node]?.compareAgain()
      proceed(node, now: now, into: &effects)
    }
  }
}
