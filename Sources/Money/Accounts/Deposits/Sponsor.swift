import Channels
import Deposits
import Market
import NodeCrypto

/// What the other node of an account has last said about paying gas. A restart forgets it, and it is said again.
struct HeardSponsorship: Sendable {
  let sponsorship: Sponsorship
  /// Since when it has asked for the same.
  let since: Timestamp
}

/// Carries the requests of renters without gas, and decides which of them this node pays for.
struct Sponsor {
  let wallets: WalletFacts
  let context: PayerContext

  /// Whether the other node of an account has yet to do what a wallet has asked of it.
  func hasRequests(for account: Account) -> Bool { wallets.hasRequests && sponsorship(for: account).hasRequests }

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
    guard let micros = wallets.reports.values.compactMap(\.sponsoringMicros).max(), context.policy.admits(account.keys)
    else {
      return false
    }
    return context.policy.isKnown(account.keys) || context.credit.spentMicros + micros <= context.policy.strangersMicros
  }

  /// The deposits that this node's wallet is to submit, the oldest request first.
  var requestedDeposits: [DepositAuthorization] {
    let requests = context.accounts.values.compactMap {
      account -> (order: (Timestamp, NodeID), signed: DepositAuthorization)? in
      guard let heard = account.heardSponsorship, let signed = heard.sponsorship.deposit else { return nil }
      let salt = signed.channel.salt
      guard salt.hasRenter(among: account.keys), salt.hasProvider(among: context.ownKeys), sponsors(account) else {
        return nil
      }
      // A channel that is being closed would only have to be refunded again.
      return wallets.statuses[signed.channel.id]?.isRetired == true ? nil : ((heard.since, account.node), signed)
    }
    return requests.sorted { $0.order < $1.order }.map(\.signed)
  }
}
