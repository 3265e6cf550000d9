import Foundation
import Lightning
import Market
import NodeCrypto

/// The problems of Lightning payments in sentences that say what to do.
struct LightningText: Sendable {
  /// The market's currency.
  let currency: String

  func sentence(_ problem: LightningProblem) -> String {
    switch problem {
    case .notAnswering: "Your Lightning wallet is not answering; see `p2pnode wallet`."
    case .noRate: "Your node has no recent bitcoin rate; see `p2pnode wallet`."
    case .cannotPay: "Your Lightning connection can only receive. Run `p2pnode wallet connect` with one that can pay."
    case .reconciling: "After its restore, your node is still checking which payments it has made."
    case .notTaken: "That node is not taking Lightning payments at the moment."
    case .otherNetwork(let network): "That node's wallet is on \(network), and yours is not."
    case .rate(let theirs, let own):
      "That node values a bitcoin at \(money(theirs)), and yours at \(money(own)). The difference exceeds "
        + "lightning.tolerance."
    case .lowRate(let own, let theirs):
      "Your node values a bitcoin at \(money(own)), and the renter's at \(money(theirs)), so it probably refuses your "
        + "invoices. Check lightning.rate."
    case .balance(let satoshis): "Your Lightning wallet does not have the \(satoshis) sat for the payment."
    case .dailyLimit(let satoshis): "A payment of \(satoshis) sat would exceed lightning.max_per_day."
    case .wholePriceFirst:
      "The provider wants the whole price first. Buy less time, or raise lightning.ahead if you trust it with more."
    case .unconfirmedTime:
      "The provider would count your prepayment against time that you have not signed for; see `p2pnode accounts`."
    case .refundUnderWay: "The provider is still returning your last prepayment. Try again once that has arrived."
    case .failed(let reason):
      "Your Lightning wallet reports: \(reason.trimmingCharacters(in: ["."])). Check its balance and the connection's "
        + "budget in your wallet app."
    case .undecided(let hash):
      "Your wallet has not reported the outcome of payment \(hash.short(16)), so the node pays nothing in its place. If "
        + "your wallet app shows that it is over, run `p2pnode wallet resolve \(hash.short(16)) failed`, or `paid`."
    case .unconfirmed(let hash):
      "That node has not confirmed payment \(hash.short(16)), which your wallet has made. It gets no further payment "
        + "until it does."
    }
  }

  private func money(_ rate: BitcoinRate) -> String { "\(Decimal.format(micros: rate.micros)) \(currency)" }
}
