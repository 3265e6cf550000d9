import Accounts
import Coordination
import Leases
import Market
import NodeAPI
import NodeCrypto
import Store

/// Answers a trader's questions: when it is cheap, what the node holds and owes, and what it has sold.
struct DeskFeature: NodeFeature {
  let portfolio: Portfolio

  private var node: NodeRuntime { portfolio.node }
  private var ledger: LedgerRuntime { portfolio.ledger }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.curve) { request in
      let periods = try DeliveryPeriods(request, in: node.genesis, now: node.clock.now)
      let gpus = Int64(try request.number("gpus", allowed: 1...Int(Int32.max)) ?? 1)
      let gpuClass = try request.gpuClass(in: node.genesis)
      return await node.document { builder in
        builder.curves(of: gpuClass.map { [$0] } ?? builder.classesWithOrders, in: periods, pricing: gpus)
      }
    }
    routes.add(API.calendar) { request in
      let periods = try DeliveryPeriods(request, in: node.genesis, now: node.clock.now)
      let gpuClass = try request.gpuClass(in: node.genesis)
      let holdings = await portfolio.heldHours()
      let sales = await openSales()
      return await node.document { builder in
        OwnHours(holdings: holdings, sales: sales, builder: builder).calendars(of: gpuClass, in: periods)
      }
    }
    routes.add(API.position) { request in await position(of: try .ofCaller(tag: request.query("tag"))) }
  }

  /// The sales that have not ended, without the hours that their renters have sold on through this node.
  @LedgerActor private func openSales(with label: OrderLabel? = nil) -> [PricedHours] {
    let core = ledger.core
    let now = ledger.clock.now
    return core.liveSales.compactMap { listed in
      let sale = core.leases.lease(listed.trade)?.sale ?? listed
      guard now < sale.terms.end, core.accounts.ownKeys.contains(sale.terms.provider),
        core.accounts.charge(of: sale)?.record.hasEnd != true,
        label?.selects(node.labels[sale.terms.offer]) != false
      else { return nil }
      return PricedHours(
        gpuClass: sale.terms.gpuClass, hours: sale.hours.subtracting(sale.withheld), price: sale.terms.price)
    }
  }

  private func position(of label: OrderLabel?) async -> PositionDocument {
    let holdings = await portfolio.heldHours().filter { label?.selects(node.labels[$0.bid]) != false }
    let values = await portfolio.documents(of: holdings)
    let accounts = await ledger.read { label == nil ? $0.documents() : [] }
    let deadlines = await coverDeadlines()
    let hours = Dictionary(grouping: values, by: \.gpuClass).sorted { $0.key < $1.key }.map { gpuClass, values in
      let held = Timetable(summing: holdings.filter { $0.gpuClass == gpuClass }.flatMap(\.held.blocks))
      var hours = PositionDocument.Hours(gpuClass: gpuClass, blocks: held.blocks.map(GPUBlockDocument.init))
      hours.gpuSeconds = held.gpuSeconds
      hours.costMicros = values.sum(\.costMicros)
      hours.valueMicros = values.sum { $0.valueMicros ?? $0.costMicros }
      hours.bidMicros = values.sum(\.bidMicros)
      hours.soldGainMicros = values.sum(\.soldGainMicros)
      return hours
    }
    let dues = await node.document { builder in
      accounts.compactMap { account in
        let name = NodeID(hex: account.node).flatMap(builder.name) ?? account.name
        return PositionDocument.Due(account, name: name, coverDeadline: deadlines[account.node])
      }
    }
    var position = PositionDocument(
      hours: hours, dues: dues.sorted { ($0.deadlineMs ?? .never, $0.node) < ($1.deadlineMs ?? .never, $1.node) })
    let sales = Dictionary(grouping: await openSales(with: label), by: \.gpuClass)
    position.sales = sales.sorted { $0.key < $1.key }.map { gpuClass, sales in
      let sold = Timetable(summing: sales.flatMap(\.hours.blocks)).part(from: node.clock.now)
      return PositionDocument.Sales(
        gpuClass: gpuClass, blocks: sold.blocks.map(GPUBlockDocument.init), gpuSeconds: sold.gpuSeconds)
    }
    position.isPartial = label != nil
    position.receivableMicros = accounts.sum { max(0, $0.agreed.netMicros - ($0.paidAheadMicros ?? 0)) }
    position.bookedSalesMicros = accounts.sum { $0.openSalesMicros ?? 0 }
    return position
  }

  /// When the first booking with each provider would lapse.
  @LedgerActor private func coverDeadlines() -> [String: Timestamp] {
    let now = ledger.clock.now
    let bookings = ledger.core.liveSales.filter { ledger.core.leases.lease($0.trade)?.coverDeadline != nil }
    let leases = bookings.map { portfolio.leases.document($0, now: now) }.filter { $0.role == .renter && !$0.isOver }
    return Dictionary(
      leases.compactMap { lease in lease.coverDeadlineMs.map { (lease.counterparty.hex, $0) } }, uniquingKeysWith: min)
  }
}

extension PositionDocument.Due {
  /// Nil if the other node gets nothing.
  fileprivate init?(_ account: AccountDocument, name: String?, coverDeadline: Timestamp?) {
    self.init(node: account.node, name: name)
    let debtMicros = -account.agreed.netMicros - (account.receivedAheadMicros ?? 0)
    let unconfirmedMicros = account.claimed.paidMicros
    owedMicros = max(0, debtMicros - unconfirmedMicros)
    toConfirmMicros = account.toConfirmMicros ?? 0
    let aheadMicros = (account.paidAheadMicros ?? 0) + max(0, unconfirmedMicros - max(0, debtMicros))
    laterMicros = max(0, (account.openPurchasesMicros ?? 0) - aheadMicros)
    if let coverDeadline, account.coverDueMicros > 0 {
      urgentMicros = account.coverDueMicros
      deadlineMs = coverDeadline
    }
    if owedMicros == 0, toConfirmMicros == 0, laterMicros == 0, urgentMicros == nil { return nil }
  }
}
