import NodeAPI
import NodeClient
import NodeConsole

/// Announces fills, leases and silent owners on the console as they happen, and keeps what is completed up to date.
struct FillListener {
  let interpreter: CommandInterpreter
  let feed: ConsoleFeed
  /// The pause before reconnecting to a node that does not answer.
  var pause = Duration.seconds(1)

  /// Listens until it is cancelled, through restarts of the node.
  func run() async {
    let told = Told()
    while !Task.isCancelled {
      do throws(NodeClientError) {
        try await told.begin(interpreter)
        try await interpreter.client.events(await told.topics, gpuClass: nil, after: told.last) { event in
          await take(event, told)
        }
      } catch {
        if case .problem(let problem) = error {
          // The node's version has no events.
          if problem.status == 404 { return }
          // It has events, and none of leases.
          if problem.status == 400 { await told.leaveOutLeases() }
        }
      }
      try? await Task.sleep(for: pause)
    }
  }

  private func take(_ event: NodeEvent, _ told: Told) async {
    await told.note(event.id)
    switch event.news {
    case .trade(let trade): await tell(trade, told)
    case .order(let order): feed.note(order)
    case .lease(let lease): await tell(lease, told)
    case .account(let account):
      guard let text = try? await interpreter.documentText() else { return }
      for line in await told.news(account, text) { feed.post(line) }
    case .claim(let claim):
      guard await told.isNews(claim), let text = try? await interpreter.documentText() else { return }
      feed.post(text.claimNotice(claim))
    case .owner(let event):
      guard await told.isNews(event), let text = try? await interpreter.documentText() else { return }
      feed.post(text.owner(event))
    case .reset:
      // Events were missed, so all trades and leases are checked.
      for trade in (try? await interpreter.client.trades(.mine)) ?? [] { await tell(trade, told) }
      for lease in (try? await interpreter.client.leases()) ?? [] { await tell(lease, told) }
    case .other: break
    }
  }

  private func tell(_ trade: TradeDocument, _ told: Told) async {
    guard await told.isNews(trade), let text = try? await interpreter.documentText() else { return }
    feed.post(await interpreter.fill(trade, text))
  }

  private func tell(_ lease: LeaseDocument, _ told: Told) async {
    feed.note(lease)
    guard await told.isNews(lease), let text = try? await interpreter.documentText() else { return }
    feed.post(text.leaseNotice(lease, login: interpreter.login(lease)))
  }

  /// What was announced, and the last event.
  private actor Told {
    private var fills: FillNotices?
    private var owners = OwnerNotices()
    private var leases = LeaseNotices(after: [])
    private var accounts = AccountNotices(after: [])
    private var claims = ClaimNotices(after: [])
    /// What to listen to. A node refuses a topic that its version does not have.
    private(set) var topics: [EventTopic] = [.trades, .orders, .owners, .leases]
    /// The id of the last event.
    private(set) var last: String?

    /// Trades that are settled when the console opens are not announced, nor are leases at the point where they are.
    func begin(_ interpreter: CommandInterpreter) async throws(NodeClientError) {
      guard fills == nil else { return }
      fills = FillNotices(after: try await interpreter.client.trades(.mine))
      leases = LeaseNotices(after: (try? await interpreter.client.leases()) ?? [])
      guard let known = try? await interpreter.client.call(API.accounts) else { return }
      accounts = AccountNotices(after: known)
      topics.append(.accounts)
      guard let granted = try? await interpreter.client.call(API.claims) else { return }
      claims = ClaimNotices(after: granted)
      topics.append(.claims)
    }

    func leaveOutLeases() { topics.removeAll { $0 == .leases } }

    func note(_ id: String) { if !id.isEmpty { last = id } }

    func isNews(_ trade: TradeDocument) -> Bool { fills?.isNews(trade) ?? false }

    func isNews(_ lease: LeaseDocument) -> Bool { leases.isNews(lease) }

    func isNews(_ claim: ClaimDocument) -> Bool { claims.isNews(claim) }

    func news(_ account: AccountDocument, _ text: DocumentText) -> [String] { accounts.news(account, text) }

    func isNews(_ event: OwnerEventDocument) -> Bool { owners.isNews(event, now: CommandInterpreter.systemClock()) }
  }
}
