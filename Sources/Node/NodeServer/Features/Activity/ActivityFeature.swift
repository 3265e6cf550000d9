import Accounts
import Coordination
import HTTPTypes
import Market
import NodeAPI
import NodeCrypto
import Store

/// Keeps and serves the log of what has happened to the node's orders, and the part of it that is news.
struct ActivityFeature: NodeFeature {
  private static let defaultLimit: Int = 100
  private static let longestWaitMs: Int = 10_000
  /// The cursor before the first item of any log.
  private static let beginning: String = "start"
  private static let expiryPause: Duration = .seconds(2)

  private let node: NodeRuntime
  private let recorder: ActivityRecorder

  init(_ context: NodeContext, ledger: LedgerRuntime, notices: NoticeRuntime) async throws {
    node = context.node
    if context.origin == .copied { try node.store.renewActivityLogID() }
    recorder = try await ActivityRecorder(node: node)
    await notices.report { [recorder] in await recorder.record($0) }
    await ledger.observe { [recorder, unowned ledger] update in
      let trades: [TradeID]
      switch update {
      case .started: trades = ledger.core.sales.trades
      case .changed(let changes): trades = Array(changes.leases)
      default: return
      }
      let ends = trades.compactMap { EarlyEnding($0, in: ledger.core) }
      if !ends.isEmpty { WriterActor.post { recorder.record(ends) } }
    }
  }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.activity) { request in
      let cursor = request.query("after")
      let label = try OrderLabel.ofCaller(tag: request.query("tag"))
      let waitMs = try request.number("wait_ms", allowed: 0...Self.longestWaitMs) ?? 0
      let limit = try request.number("limit", allowed: 1...ActivityDocument.maximumLimit) ?? Self.defaultLimit
      let order: OrderID? = try request.identifier("order", of: "an order")
      let deadline = ContinuousClock.now + .milliseconds(waitMs)
      while true {
        let seenCount = await recorder.rowCount
        let found = try await documents { store in
          try store.activity(after: cursor.map(number(at:)), of: order, with: label, limit: limit)
        }
        guard found.isEmpty, ContinuousClock.now < deadline, !Task.isCancelled else { return found }
        await node.changes.waitUntil(atMost: deadline - .now) { await recorder.rowCount != seenCount }
      }
    }
    routes.add(API.news) { _ in try await documents { try $0.unreadNews(limit: ActivityDocument.maximumLimit) } }
    routes.add(API.markNews) { request in
      let mark = try await request.body()
      try node.store.markNewsRead(through: mark.through)
      return mark
    }
  }

  func run() async throws {
    await Periodic.run(every: Self.expiryPause, startingNow: true) { await recorder.recordExpiries() }
  }

  private func number(at cursor: String) throws -> Int64 {
    guard cursor != Self.beginning else { return 0 }
    guard let parts = cursor.wholeMatch(of: /([0-9a-f]+)-([0-9]+)/), let number = Int64(parts.2) else {
      throw Problem.badRequest("after is \"\(cursor.excerpt)\"; allowed: the cursor of an item, or \(Self.beginning)")
    }
    guard try parts.1 == node.store.activityLogID() else {
      throw Problem(
        status: .gone, kind: "void-cursor", title: "The cursor is void",
        detail: "the node has been restored or moved since; read its position, and the log from the start")
    }
    return number
  }

  private func documents(_ read: (EntryStore) throws -> [EntryStore.NumberedActivity]) async throws
    -> [ActivityDocument]
  {
    await recorder.recordExpiries()
    await node.waitForStore()
    let rows = try read(node.store)
    let logID = try node.store.activityLogID()
    return await node.document { builder in
      rows.map { number, activity in
        var document = ActivityDocument(
          number: number, cursor: "\(logID)-\(number)", kind: .init(name: activity.kind.rawValue),
          timeMs: activity.time)
        document.order = activity.order?.hex
        document.tag = activity.order.flatMap(builder.tag)
        document.terms = activity.terms.map { terms in
          ActivityDocument.Terms(
            side: .init(terms.side), gpuClass: terms.gpuClass, gpus: terms.gpus, priceMicros: terms.price.micros,
            startMs: terms.hours.lowerBound, endMs: terms.hours.upperBound)
        }
        document.trade = activity.trade?.hex
        document.counterparty = activity.counterparty?.hex
        document.counterpartyName = activity.counterparty.flatMap(builder.name)
        document.amountMicros = activity.amountMicros
        document.notice = activity.notice?.kind
        document.message = activity.notice?.message
        return document
      }
    }
  }
}
