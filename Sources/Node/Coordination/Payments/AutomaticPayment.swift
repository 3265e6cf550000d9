import Accounts
import Channels
import LightningPayments
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Payments

/// A way to pay providers without the owner, as a value that purchases are planned with.
package protocol AutomaticPayment: Sendable {
  /// How it would pay each provider that takes it.
  func fundings(for wanted: WantedTime, in situation: PaymentSituation) -> [NodeID: Funding]
}

/// What would be bought from each provider.
package typealias WantedTime = [NodeID: [UnbilledTime]]

/// What the node knows when it plans a payment.
package struct PaymentSituation {
  let market: NodeCore
  let accounts: AccountCore
  let time: Timestamp

  package init(market: NodeCore, accounts: AccountCore, now: Timestamp) {
    self.market = market
    self.accounts = accounts
    time = now
  }

  func admission(by provider: NodeID) -> SalesTerms.Admission {
    accounts.conditions(of: provider)?.terms?.admission ?? (market.requiresCover(provider) ? .coveredOnly : .onCredit)
  }
}

/// How one provider would be paid for a purchase.
package struct Funding: Sendable {
  package let purchase: PlannedPurchase
  /// The amounts, or why the method cannot pay.
  package var document: DepositDocument
  /// Whether money has to reach the provider before the bid does.
  let precedesBid: Bool

  /// The same as the substitute for a method that cannot pay now. That one takes over once it can, so plans state both.
  func replacing(_ refused: Funding?) -> Funding {
    guard let micros = refused?.document.maximumMicros, micros > 0 else { return self }
    var funding = self
    funding.document.lightning?.laterDepositMicros = micros
    return funding
  }
}

/// Time that the node is about to buy, with the method that pays for it.
package enum PlannedPurchase: Hashable, Sendable {
  case deposit(DepositedHours)
  case lightning(provider: NodeID, [UnbilledTime])

  package var provider: NodeID {
    switch self {
    case .deposit(let purchase): purchase.provider
    case .lightning(let provider, _): provider
    }
  }
}

extension UnbilledTime {
  /// The time that a quote would buy.
  package init(_ piece: QuoteDocument.Piece) {
    self.init(
      from: piece.startMs, to: piece.endMs, micros: piece.totalMicros)
  }
}

extension [PlannedPurchase] {
  /// Those that need a deposit.
  package var deposits: [DepositedHours] {
    compactMap { if case .deposit(let purchase) = $0 { purchase } else { nil } }
  }

  /// Those that are paid by Lightning.
  package var prepayments: WantedTime {
    var wanted: WantedTime = [:]
    for case .lightning(let provider, let time) in self { wanted[provider, default: []] += time }
    return wanted
  }
}

extension LedgerCore {
  /// The purchases whose providers have not acknowledged enough money yet.
  package func uncovered(_ wanted: [PlannedPurchase], now: Timestamp) -> [PlannedPurchase] {
    let short = providersLackingDeposits(for: wanted.deposits, now: now)
    return wanted.filter { purchase in
      switch purchase {
      case .deposit: short.contains(purchase.provider)
      case .lightning(let provider, let time): !accounts.lightningStatus.hasPrepaid(time, at: provider, now: now)
      }
    }
  }
}
