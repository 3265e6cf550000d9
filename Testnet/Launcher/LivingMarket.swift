import Market
import MarketFiles
import NodeAPI
import NodeClient
import PlayedMembers

/// Plays the other members until it is cancelled: renters bid and pay, and providers confirm each payment.
///
/// A request may fail at any time, because the person at the console stops nodes and cuts them off. That member then misses
/// its turn, as a real one would.
struct LivingMarket: Sendable {
  private static let settlingInterval: Duration = .seconds(30)
  /// The debt at which a renter pays, well within a stranger's credit.
  private static let billMicros: Int64 = 250_000

  let fleet: Fleet
  /// One for each provider, in their order.
  let machines: [MachineOffer]
  let bidders: [TestnetNode]
  let demand: Demand

  func run() async {
    await withDiscardingTaskGroup { group in
      group.addTask { try? await placeBids() }
      if fleet.treasury == nil { group.addTask { try? await settleAccounts() } }
    }
  }

  /// Places the bids for later days, unless the nodes still have such bids from an earlier run.
  func keepInBook(_ bids: [OrderRequest]) async throws {
    try await withThrowingDiscardingTaskGroup { group in
      for (bidder, bids) in zip(bidders, ReplayPlan.deal(bids, to: bidders.count)) {
        group.addTask {
          let open = try await bidder.client.call(API.orders).filter { $0.side == .bid && $0.state == .open }
          for bid in bids where !open.contains(where: { $0.startMs == bid.startMs && $0.gpuClasses == bid.gpuClasses })
          {
            _ = try? await bidder.client.place(bid)
          }
        }
      }
    }
  }

  private func placeBids() async throws {
    var demand = demand
    for turn in 0... {
      let onSale = zip(fleet.providers, machines).filter { $0.0.isSelling }.map(\.1)
      let (bid, pauseMs) = demand.next(among: onSale, nowMs: Timestamp.present)
      if let bid { _ = try? await bidders[turn % bidders.count].client.place(bid) }
      try await Task.sleep(for: .milliseconds(pauseMs))
    }
  }

  private func settleAccounts() async throws {
    while true {
      try await Task.sleep(for: Self.settlingInterval)
      for provider in fleet.providers { try? await confirmPayments(to: provider.client) }
      for renter in bidders { try? await payBills(of: renter.client) }
    }
  }

  private func confirmPayments(to provider: NodeClient) async throws {
    for account in try await provider.call(API.accounts) where account.claimed.receivedMicros != 0 {
      let lines = try await provider.call(API.account, account.node).lines
      for payment in lines where payment.kind == .payment && payment.state == .claimed {
        _ = try await provider.call(API.confirmPayment, payment.id)
      }
    }
  }

  private func payBills(of renter: NodeClient) async throws {
    for account in try await renter.call(API.accounts)
    where -account.agreed.netMicros >= Self.billMicros && account.claimed.paidMicros == 0 {
      let bill = try await renter.call(API.bill, account.node, body: PaymentRequest())
      _ = try await renter.call(API.notePayment, bill.node, body: bill.payment)
    }
  }
}
