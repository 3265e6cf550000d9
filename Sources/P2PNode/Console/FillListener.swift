import CommandSupport
import Commands
import NodeAPI
import NodeClient
import NodeConsole
import NodeCrypto

/// Announces fills, leases and silent owners on the console as they happen, and keeps what is completed up to date.
actor FillListener {
  private let interpreter: CommandInterpreter
  private let feed: ConsoleFeed
  private var fills: FillNotices?
  private var expiredBids: Set<OrderID> = []
  private var owners = OwnerNotices()
  private var rentals: RentalNotices = RentalNotices(after: [])
  private var accounts = AccountNotices(after: [])
  private var claims = ClaimNotices(after: [])
  /// What to listen to. A token is refused the topics that only the owner may hear.
  private var topics: [EventTopic] = [.trades, .orders, .owners, .leases, .rentals]
  private var lastEventID: String?

  init(interpreter: CommandInterpreter, feed: ConsoleFeed) {
    self.interpreter = interpreter
    self.feed = feed
  }

  /// Listens until it is cancelled, through restarts of the node.
  func run() async {
    while !Task.isCancelled {
      if (try? await begin()) != nil {
        try? await interpreter.client.events(topics, gpuClass: nil, after: lastEventID) { await self.take($0) }
      }
      try? await Task.sleep(for: CommandInterpreter.reconnectPause)
    }
  }

  private func take(_ event: NodeEvent) async {
    if !event.id.isEmpty { lastEventID = event.id }
    switch event.news {
    case .trade(let trade): await tell(trade)
    case .order(let order):
      feed.note(order)
      guard order.state == .expired, order.side == .bid, expiredBids.insert(order.id).inserted,
        let text = try? await interpreter.documentText()
      else { return }
      feed.post(text.order(order))
    case .lease(let lease): feed.note(lease)
    case .rental(let rental): await tell(rental)
    case .account(let account):
      guard let text = try? await interpreter.documentText() else { return }
      for line in accounts.news(account, text) { feed.post(line) }
    case .claim(let claim):
      guard claims.isNews(claim), let text = try? await interpreter.documentText() else { return }
      feed.post(text.claimNotice(claim))
    case .owner(let event):
      guard owners.isNews(event, now: SystemClock.now) else { return }
      guard let text = try? await interpreter.documentText() else { return }
      feed.post(text.owner(event))
    case .reset:
      // The stream begins, or events were missed.
      for trade in (try? await tradesSinceOpening()) ?? [] { await tell(trade) }
      for rental in (try? await recentRentals()) ?? [] { await tell(rental) }
    case .other: break
    }
  }

  private func tell(_ trade: TradeDocument) async {
    guard fills?.isNews(trade) == true, let text = try? await interpreter.documentText() else { return }
    feed.post(await interpreter.fill(trade, text))
  }

  private func tell(_ rental: RentalDocument) async {
    guard rentals.isNews(rental), let text = try? await interpreter.documentText() else { return }
    feed.post(text.rentalNotice(rental, login: interpreter.login(rental)))
  }

  private func tradesSinceOpening() async throws(NodeClientError) -> [TradeDocument] {
    try await interpreter.client.trades(.mine, filter: ["from_ms": "\(fills?.sinceMs ?? 0)"])
  }

  /// Those that are not over, and the latest of the others.
  private func recentRentals() async throws(NodeClientError) -> [RentalDocument] {
    try await interpreter.client.call(API.rentals, query: ["limit": ListPage.shownCount]).filter(\.isOver)
      + interpreter.client.call(API.rentals, query: ["state": LeaseDocument.State.live])
  }

  /// Trades that are settled when the console opens are not announced, nor are leases at the point where they are.
  private func begin() async throws(NodeClientError) {
    guard fills == nil else { return }
    let nowMs = try await interpreter.client.call(API.status).timeMs
    let latest = try await interpreter.client.call(API.trades, query: ["limit": ListPage.shownCount])
    let recent = (try? await recentRentals()) ?? []
    // Where a list is cut, only the time tells what is new.
    fills = FillNotices(after: latest, sinceMs: latest.count < ListPage.shownCount ? 0 : nowMs)
    rentals = RentalNotices(after: recent, sinceMs: recent.count < ListPage.shownCount ? 0 : nowMs)
    guard let known = try? await interpreter.client.call(API.accounts) else { return }
    accounts = AccountNotices(after: known)
    topics.append(.accounts)
    guard let granted = try? await interpreter.client.call(API.claims) else { return }
    claims = ClaimNotices(after: granted)
    topics.append(.claims)
  }
}
