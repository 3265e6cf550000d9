import Accounts
import Leases
import Market
import NodeCrypto
import Settlement

/// A trade that has ended before its hours were over.
struct EarlyEnding: Sendable {
  let trade: TradeID
  let terms: Terms
  let time: Timestamp

  init?(_ trade: TradeID, in core: LedgerCore) {
    guard let sale = core.sales[trade], let charge = core.accounts.charge(of: sale), charge.stopTime < sale.terms.end
    else { return nil }
    // Without a worker, a buyer's cancellation counts only if the provider has agreed to it.
    guard !charge.isByHand || charge.record.agreedEnd != nil else { return nil }
    self.trade = trade
    terms = sale.terms
    time = charge.stopTime
  }
}
