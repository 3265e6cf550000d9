import Accounts
import Channels
import Invoicing
import Leases
import Market
import NodeAPI
import Profiles
import Records

/// An owner's configuration.
struct Settings: CustomStringConvertible {
  var policy = MoneyPolicy()
  var wallet: WalletPolicy?
  var standing: StandingOfferDocument?

  init() {
    policy.rules.slotMilliseconds = .slot
    policy.rules.earlyMilliseconds = .slot
    policy.rules.readingMilliseconds = .slot / 2
    policy.rules.saleLeadMilliseconds = World.timing.limits.proposalMilliseconds
    policy.rules.endAfterMilliseconds = 20 * .minute
    policy.rules.coverWithinMilliseconds = 20 * .minute
    policy.invoicing.seller = BusinessDetails(
      name: "Owner", address: "1 Main Street", country: Country("US"), taxID: "12-3456789")
    policy.invoicing.taxBasisPoints = 1900
    policy.resale?.takesPledges = true
  }

  mutating func sell(_ gpus: String = "all", at price: String) {
    let former = standing
    standing = StandingOfferDocument(gpus: gpus, price: price)
    standing?.interruptible = former?.interruptible
    standing?.notice = former?.notice
    standing?.ahead = "1d"
  }

  var description: String {
    let payment = wallet == nil ? "pays by hand" : "has a wallet"
    guard let standing else { return payment }
    return "\(payment), sells \(standing.line), credit \(money(policy.strangerMicros)) of "
      + "\(money(policy.strangersMicros)), knows \(policy.known.count), blocks \(policy.blocked.count), "
      + "bills \(policy.earlyEnd), \(policy.resale == nil ? "no resales" : "resells")"
  }
}
