import Commands
import NodeAPI
import NodeClient
import NodeConsole

/// Keeps the desk up to date. It asks the node only after an event, and now and then for what time changes.
actor DeskUpdater {
  private static let topics: [EventTopic] = [.book, .trades, .orders, .owners, .peers, .leases, .accounts]
  /// The events of one trade arrive within this time, and share a refresh.
  private static let gatheringPause: Duration = .milliseconds(100)
  private static let clockPause: Duration = .seconds(20)
  /// On a busy market, refreshes take at most one part in this many of the time.
  private static let pauseFactor: Int = 10

  private let interpreter: CommandInterpreter
  private let feed: ConsoleFeed
  private let gpuClass: String?
  private var contents: DeskContents?

  init(interpreter: CommandInterpreter, feed: ConsoleFeed, gpuClass: String?) {
    self.interpreter = interpreter
    self.feed = feed
    self.gpuClass = gpuClass
  }

  /// Runs until it is cancelled, through restarts of the node.
  func run() async {
    let (wakes, waker) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    await withDiscardingTaskGroup { group in
      group.addTask { await self.listen { waker.yield() } }
      group.addTask {
        while (try? await Task.sleep(for: Self.clockPause)) != nil { waker.yield() }
      }
      for await _ in wakes {
        try? await Task.sleep(for: Self.gatheringPause)
        let spent = await ContinuousClock().measure { await refresh() }
        try? await Task.sleep(for: min(spent * Self.pauseFactor, CommandInterpreter.reconnectPause))
      }
    }
  }

  private func listen(_ changed: @escaping @Sendable () -> Void) async {
    while !Task.isCancelled {
      try? await interpreter.client.events(Self.topics, gpuClass: nil, after: nil) { event in
        if case .trade(let trade) = event.news { await self.add(trade) }
        changed()
      }
      changed()
      try? await Task.sleep(for: CommandInterpreter.reconnectPause)
    }
  }

  /// One of our fills does not wait for the next refresh.
  private func add(_ trade: TradeDocument) async {
    guard trade.state == .settled, trade.role != .observer,
      contents?.trades.contains(where: { $0.id == trade.id }) == false
    else { return }
    contents?.trades.append(trade)
    await show()
  }

  private func refresh() async {
    do {
      contents = try await fetch()
      await show()
    } catch {
      contents = nil
      let line = StyledLine("── The desk waits: \(error)", .yellow)
      feed.show { [colours = interpreter.colours] _, columns in [line.rendered(width: columns, colours: colours)] }
    }
  }

  private func fetch() async throws(NodeClientError) -> DeskContents {
    let client = interpreter.client
    let days = DeliveryPeriod(from: interpreter.now, days: DeskContents.maximumDays, calendar: LocalCalendar())
    var contents = DeskContents(
      status: try await client.call(API.status), position: try await client.call(API.position))
    contents.gpuClass = gpuClass
    contents.curves = try await client.call(API.curve, query: ["edges_ms": days.edges()])
    contents.calendars = try await client.call(API.calendar, query: ["edges_ms": days.edges()])
    contents.orders = try await client.call(API.orders, query: ["state": "open"])
    let latest: APIRequest.Query = ["scope": "all", "state": "settled", "limit": DeskContents.maximumTrades]
    contents.trades = try await client.call(API.trades, query: latest)
    return contents
  }

  private func show() async {
    guard let text = try? await interpreter.documentText(), let contents else { return }
    feed.show { DeskPanes(contents, text: text, rows: $0, columns: $1).lines }
  }
}
