import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import Testing

extension NodeProcessTests {
  @Suite(
    "The desk", .serialized, .sharedMarket,
    .enabled(if: TerminalSession.obstacle == nil, Comment(rawValue: TerminalSession.obstacle ?? "")),
    .timeLimit(.minutes(5)))
  struct DeskTests {
    private static let hour: TimeSpan = 3_600_000
    private static let day = 24 * hour

    private let seller: TestNode
    private let buyer: TestNode
    /// Midnight in UTC, two days from now.
    private let start = Timestamp.present.roundedDown(to: day) + day * 2

    init() throws {
      let shared = try #require(SharedMarket.current)
      (seller, buyer) = (shared.first, shared.second)
    }

    private func desk(rows: Int = 24, columns: Int = 80, environment: [String] = []) async throws -> TerminalSession {
      let words = ["TZ=UTC"] + environment + [NodeBinary.path, "desk", "--data", buyer.directory]
      let session = try await TerminalSession(words, rows: rows, columns: columns)
      try await session.see("the desk") {
        $0.contains { $0.hasPrefix("YOUR ORDERS") } && $0.last?.hasSuffix(">") == true
      }
      return session
    }

    @discardableResult
    private func offer(
      _ gpuClass: String, gpus: Int64, at priceMicros: Int64, for duration: TimeSpan = day
    ) async throws -> OrderDocument {
      var request = OrderRequest(side: .offer, gpuClasses: [gpuClass], gpus: gpus, priceMicros: priceMicros)
      request.startMs = start
      request.durationMs = duration
      let order = try await seller.client.place(request)
      try await eventually("the buyer sees the offer") { (try? await buyer.client.call(API.order, order.id)) != nil }
      return order
    }

    private func cancelAll() async throws {
      for node in [seller, buyer] { _ = try await node.command("cancel", "all") }
      try await eventually("the book is empty") {
        try await buyer.client.call(API.orders, query: ["scope": "all"]).isEmpty
      }
    }

    private var date: String {
      Date(start).formatted(.iso8601.year().month().day())
    }

    @Test("orders arrive and the window changes, while the typed line and the scrollback stay", arguments: [80, 132])
    func live(columns: Int) async throws {
      let rows = columns == 80 ? 24 : 50
      let session = try await desk(rows: rows, columns: columns)
      let typed = "bid 2 h100-sxm-80g at 3 from \(date) for 5h"
      try await session.type(typed)
      try await offer("h100-sxm-80g", gpus: 8, at: 2_170_000)
      let screen = try await session.see("the offer") { $0.contains { $0.contains(/^ price .* 2\.17/) } }
      #expect(screen.contains { $0.contains(/^ GPUs free .* 8/) } && screen.last?.hasSuffix("> " + typed) == true)
      #expect(screen.first { $0.hasPrefix(" price") }?.split(separator: " ").count == (columns == 80 ? 12 : 20))

      try await session.type(" split")
      try await session.see("the preview") { $0.dropLast().last?.contains("all 2 now for 21.70 USD") == true }
      for width in [columns - 20, columns + 20, columns] {
        try await session.resize(rows: rows, columns: width)
        try await session.see("the desk in \(width) columns") { lines in
          lines.contains { $0.hasPrefix("──") && $0.count == width - 1 } && lines.joined().hasSuffix(typed + " split")
        }
      }
      let written = try await session.joinedLines()
      #expect(written.count { $0.contains("YOUR ORDERS") } == 1 && written.count { $0.contains(typed) } == 1)
      #expect(written.first?.contains("Type help") == true || written.dropFirst().first?.contains("help") == true)
      try await cancelAll()
    }

    @Test("a pasted line does not answer a ticket, and a yes buys no more than the ticket says")
    func ticket() async throws {
      let cheap = try await offer("h100-sxm-80g", gpus: 1, at: 1_000_000)
      try await offer("h100-sxm-80g", gpus: 1, at: 5_000_000)
      let session = try await desk()
      try await session.paste("bid 1 h100-sxm-80g at 6 from \(date) for 2h\ny\n")
      let screen = try await session.see("the ticket") { $0.last?.hasPrefix("Place it?") == true }
      #expect(screen.contains("Total: 2.00 USD.") && screen.contains { $0.contains("02:00 UTC") })
      #expect(try await buyer.client.call(API.orders, query: ["state": "open"]).isEmpty)

      _ = try await seller.client.call(API.cancelOrder, cheap.id)
      try await eventually("the cheap offer is gone") {
        try await buyer.client.call(API.orders, query: ["scope": "all"]).count == 1
      }
      try await session.press("y", "Enter")
      try await session.see("the bid on the desk") { $0.contains { $0.contains("buy 1 h100 1.00") } }
      let bid = try #require(try await buyer.client.call(API.orders, query: ["state": "open"]).first)
      #expect(bid.priceMicros == 1_000_000 && bid.gpusTraded == 0)
      try await cancelAll()
    }

    @Test("a long answer folds the desk, and NO_COLOR leaves it plain")
    func folding() async throws {
      let session = try await desk(environment: ["NO_COLOR=1"])
      #expect(try await !session.styledScreen().contains("\u{1B}["))
      try await session.type("help")
      try await session.press("Enter")
      try await session.see("all of the help") { lines in
        lines.contains { $0.hasPrefix("Look") } && lines.contains { $0.contains("Press Enter to see the desk") }
      }
      try await session.press("Enter")
      try await session.see("the desk") { $0.contains { $0.hasPrefix("YOUR ORDERS") } }
    }

    @Test("nothing is drawn into a pipe")
    func pipe() async throws {
      let watch = try await TerminalSession([
        "sh", "-c", #""$0" watch orders --data "$1" | cat -v"#, NodeBinary.path, seller.directory,
      ])
      try await watch.see("the first answer") { !$0.isEmpty }
      try await offer("h200-sxm-141g", gpus: 1, at: 3_210_000)
      let answers = try await watch.see("the new answer") { $0.joined().contains("3.21") }
      #expect(!answers.joined().contains("^["))
      try await cancelAll()

      let script = try await buyer.command("console", input: "desk\nposition\n")
      #expect(!script.output.contains("\u{1B}") && !script.output.contains("YOUR ORDERS"))
      #expect(script.error.contains("terminal") && script.output.contains("You "))
    }

    @Test("a day's curve is right to the minute, whenever its first and last rows begin and end")
    func raggedCurve() async throws {
      let gpuClass = "h200-sxm-141g"
      try await offer(gpuClass, gpus: 8, at: 1_500_000, for: TimeSpan.minute * 104)
      let edges = [-76, -60, 0, 60, 120, 164 as Int64].map { "\(start + TimeSpan.minute * $0)" }
      let query: APIRequest.Query = ["gpu_class": gpuClass, "edges_ms": edges.joined(separator: ",")]
      let rows = try #require(try await buyer.client.call(API.curve, query: query).first).rows
      #expect(rows.map { $0.coveredMs / TimeSpan.minute } == [0, 0, 60, 44, 0])
      #expect(rows.map(\.freeGpus) == [0, 0, 8, 0, 0])
      try await cancelAll()
    }

    @Test("the five questions agree about a booking, on both sides")
    func questions() async throws {
      let gpuClass = "a100-sxm-80g"
      let offer = try await offer(gpuClass, gpus: 8, at: 1_500_000)
      let edges: APIRequest.Query = ["gpu_class": gpuClass, "edges_ms": "\(start),\(start + Self.day)"]
      _ = try await buyer.command("news")
      let session = try await desk()
      var request = OrderRequest(side: .bid, gpuClasses: [gpuClass], gpus: 3, priceMicros: 2_000_000)
      request.startMs = start
      request.endMs = start + Self.day
      let bid = try await buyer.client.place(request)
      try await session.see("the fill, the hours and the sum") { lines in
        [/3 a100 1\.50 .* you$/, /^ you hold .* 3/, /108\.00 later$/].allSatisfy { pattern in
          lines.contains { $0.contains(pattern) }
        }
      }

      let curve = try #require(try await buyer.client.call(API.curve, query: edges).first?.rows.first)
      #expect(curve.freeGpus == 5 && curve.priceMicros == 1_500_000)
      let position = try await buyer.client.call(API.position)
      #expect(position.hours.map(\.costMicros) == [108_000_000] && position.dues.map(\.laterMicros) == [108_000_000])
      let sold = try await eventually("the seller has booked it") {
        try await seller.client.call(API.calendar, query: edges).first?.rows.first { $0.soldGpus > 0 }
      }
      #expect(sold.soldGpus == 3 && sold.freeGpus == 5 && sold.bookedMicros == 108_000_000)
      let history = try await buyer.client.call(API.activity, query: ["order": bid.id])
      #expect(history.map(\.kind) == [.placed, .filled] && history.last?.amountMicros == 108_000_000)
      _ = try await seller.client.call(API.cancelOrder, offer.id)
      let sellersHistory = try await seller.client.call(API.activity, query: ["order": offer.id])
      #expect(sellersHistory.map(\.kind) == [.placed, .filled, .cancelled])

      let news = try await seller.client.call(API.news)
      #expect(news.contains { $0.kind == .filled && $0.order == offer.id.hex })
      #expect(try await seller.command("news").output.contains("sold 3 x \(gpuClass) at 1.50"))
      #expect(try await seller.client.call(API.news).allSatisfy { $0.number > news.last?.number ?? 0 })
      try await cancelAll()
    }
  }
}
