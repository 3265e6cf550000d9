import Coordination
import Market
import NodeAPI
import NodeCrypto
import Store

/// Keeps and serves the log of what has happened to the node's orders, and the part of it that is news.
struct ActivityFeature: NodeFeature {
  private static let defaultLimit: Int = 100
  private static let expiryPause: Duration = .seconds(2)

  private let node: NodeRuntime
  private let recorder: ActivityRecorder

  init(node: NodeRuntime, notices: NoticeRuntime) async throws {
    self.node = node
    recorder = try await ActivityRecorder(node: node)
    await notices.report { [recorder] in await recorder.record($0) }
  }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.activity) { request in
      let after = try request.number("after", allowed: 0...Int.max).map(Int64.init)
      let limit = try request.number("limit", allowed: 1...ActivityDocument.maximumLimit) ?? Self.defaultLimit
      let order = try request.query("order").map { text in
        guard let id = OrderID(hex: text) else {
          throw Problem.badRequest("order is \"\(text.excerpt)\"; allowed: the id of an order, 64 hexadecimal digits")
        }
        return id
      }
      return try await documents { try $0.activity(after: after, of: order, limit: limit) }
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

  private func documents(_ read: (EntryStore) throws -> [EntryStore.NumberedActivity]) async throws
    -> [ActivityDocument]
  {
    await recorder.recordExpiries()
    await node.waitForStore()
    let rows = try read(node.store)
    return await node.document { builder in
      rows.map { number, activity in
        var document = ActivityDocument(
          number: number, kind: .init(name: activity.kind.rawValue), timeMs: activity.time.milliseconds)
        document.order = activity.order?.hex
        document.terms = activity.terms.map { terms in
          ActivityDocument.Terms(
            side: .init(terms.side), gpuClass: terms.gpuClass, gpus: terms.gpus, priceMicros: terms.price.micros,
            startMs: terms.hours.lowerBound.milliseconds, endMs: terms.hours.upperBound.milliseconds)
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
