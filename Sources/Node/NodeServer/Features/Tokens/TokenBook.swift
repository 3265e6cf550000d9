import HTTPTypes
import Logging
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import Store
import Synchronization

/// The API tokens and what each has spent.
///
/// The most that a bid can cost is on disk before the bid is signed. So a crash can make a token spend less than it may,
/// and never more.
final class TokenBook: TokenAuthority {
  let runtime: NodeRuntime
  let ledger: LedgerRuntime
  private let links: TokenLinks
  let store: Mutex<TokenStore>
  let turns: TaskQueue = TaskQueue()
  /// Hears the name of each token that is revoked.
  let onRevocation: Callback<String> = Callback()
  var now: Timestamp { runtime.clock.now }

  init(_ context: NodeContext, ledger: LedgerRuntime) throws {
    self.ledger = ledger
    runtime = context.node
    links = TokenLinks(names: context.settings.httpNames, directory: context.directory)
    store = Mutex(try TokenStore(directory: context.directory.path))
    if store.withLock({ $0.log.wasCutShort }) {
      runtime.logger.warning(
        "token-bids.jsonl is cut short; unless a crash or a full disk did that, tokens have spent more than is counted")
    }
  }

  private static func hash(_ secret: some StringProtocol) -> String { (Blake2b.hash(Array(secret.utf8)) as Digest).hex }

  /// Changes the store. An error other than a ``Problem`` means that the disk has not taken the change.
  func change(_ body: (inout TokenStore) throws -> Void) throws(Problem) {
    do {
      try store.withLock { try body(&$0) }
    } catch {
      throw error as? Problem ?? Problem(.storeFailing("\(error)"))
    }
  }

  // MARK: The owner

  func create(_ request: TokenRequest) throws(Problem) -> TokenDocument {
    let name = request.name ?? "token-\(store.withLock { $0.tokens.count } + 1)"
    guard name.wholeMatch(of: /[a-z0-9-]{1,32}/) != nil else {
      throw .badRequest("name is \"\(name.excerpt)\"; allowed: 1 to 32 lowercase letters, digits and hyphens")
    }
    try Self.checkBudget(micros: request.spendMicros, periodMs: request.periodMs)
    try Self.checkRange(of: "life_ms", request.lifeMs?.milliseconds)
    try Self.checkRange(of: "lowest_price_micros", request.selling?.lowestPriceMicros)
    try Self.checkRange(of: "gpu_seconds", request.selling?.gpuSeconds)
    for id in request.gpuClasses ?? [] where runtime.genesis.gpuClass(named: id) == nil {
      throw .badRequest("GPU class is \"\(id.excerpt)\"; allowed: a class that `classes` lists")
    }
    var rules = TokenDocument(name: name, spendMicros: request.spendMicros, leftMicros: request.spendMicros)
    (rules.periodMs, rules.gpuClasses, rules.expiryMs) = (
      request.periodMs, request.gpuClasses, request.lifeMs.map { now + $0 }
    )
    rules.mayTrade = request.mayTrade || request.selling != nil
    rules.selling = request.selling
    rules.leftGpuSeconds = request.selling?.gpuSeconds
    let secret = Self.newSecret()
    try change { store in
      guard store.tokens[name] == nil else {
        throw Problem.notNow("The name is taken", "a token named \(name) already exists; choose another name")
      }
      try store.save(TokenStore.Token(rules: rules, hash: Self.hash(secret)))
    }
    return links.revealing(secret, in: rules)
  }

  /// The token keeps its budget, its leases and its jobs.
  func rotate(_ name: String) async throws(Problem) -> TokenDocument {
    let known = try await document(of: name)
    let secret = Self.newSecret()
    try change { store in
      guard var token = store.tokens[name], token.isValid(atMs: now) else {
        throw Problem.notNow("The token has ended", "the token \(name) has expired or is revoked; create a new one")
      }
      token.hash = Self.hash(secret)
      try store.save(token)
    }
    return links.revealing(secret, in: known)
  }

  private static func newSecret() -> String { TokenSecret.prefix + Hex.encode(Sodium.randomBytes(count: 32)) }

  private static func checkBudget(micros: Int64, periodMs: TimeSpan?) throws(Problem) {
    try checkRange(of: "spend_micros", micros)
    try checkRange(of: "period_ms", periodMs?.milliseconds)
  }

  private static func checkRange(of field: String, _ value: Int64?) throws(Problem) {
    guard let value, !(1...100_000_000_000_000).contains(value) else { return }
    throw .badRequest("\(field) is \(value); allowed: 1 to 10^14")
  }

  func setBudget(of name: String, to budget: TokenBudgetRequest) async throws(Problem) -> TokenDocument {
    try Self.checkBudget(micros: budget.spendMicros, periodMs: budget.periodMs)
    try change { store in
      guard var token = store.tokens[name] else { return }
      guard !token.hash.isEmpty else {
        throw Problem.notNow("The token is revoked", "the token \(name) is revoked; create another one")
      }
      token.rules.spendMicros = budget.spendMicros
      token.rules.periodMs = budget.periodMs
      try store.save(token)
    }
    if store.withLock({ $0.tokens[name] != nil }) { try await enforceBudget(of: name) }
    return try await document(of: name)
  }

  func revoke(_ name: String) async throws(Problem) -> TokenDocument {
    var known = try await document(of: name)
    known.expiryMs = min(now, known.expiryMs ?? now)
    // Without the hash no clock that is set back brings it to life.
    try change { store in
      let revoked = TokenStore.Token(rules: known, hash: "", bids: store.tokens[name]?.bids ?? [])
      try store.save(revoked)
    }
    onRevocation(name)
    return known
  }

  func document(of name: String) async throws(Problem) -> TokenDocument {
    guard let known = await documents().first(where: { $0.name == name }) else {
      throw .notFound("there is no token \"\(name.excerpt)\"")
    }
    return known
  }

  /// - Parameter month: the month whose spending to add.
  func documents(in month: Month? = nil) async -> [TokenDocument] {
    try? await inTurn { _ in }
    return store.withLock { store in
      var documents = store.tokens.values.map(\.rules).sorted { $0.name < $1.name }
      for (index, rules) in documents.enumerated() {
        let left = store.remaining(of: rules, nowMs: now)
        if store.tokens[rules.name]?.hash == TokenStore.Token.restoredHash { documents[index].needsRotation = true }
        documents[index].leftMicros = Int64(left.micros)
        documents[index].leftGpuSeconds = rules.selling == nil ? nil : Int64(left.gpuSeconds)
        guard let times = month?.times else { continue }
        let purchases = store.purchases(of: rules.name).filter { times.contains($0.timeMs) }
        documents[index].monthMicros = purchases.sum(\.costMicros)
      }
      return documents
    }
  }

  private func purchases() async -> [TokenPurchaseDocument] {
    try? await inTurn { _ in }
    let all = store.withLock { store in store.tokens.keys.sorted().flatMap { store.purchases(of: $0) } }
    return all.sorted { $0.timeMs < $1.timeMs }
  }

  /// The token that has placed a bid; nil for the owner.
  func name(ofBid bid: OrderID?) -> String? {
    bid.flatMap { bid in store.withLock { $0.owners[bid.hex] } ?? runtime.labels[bid]?.token }
  }

  func rules(of name: String) throws(Problem) -> TokenDocument {
    guard let rules = store.withLock({ $0.tokens[name]?.rules }) else { throw .unauthorized }
    return rules
  }

  /// For how long a token stays valid, as far as a timer needs to know.
  func remainingLife(of name: String) -> Duration {
    guard let token = store.withLock({ $0.tokens[name] }), token.isValid(atMs: now) else { return .zero }
    return .milliseconds((token.rules.expiryMs ?? Timestamp.maximum) - now)
  }

  /// A lease with the name of its token.
  func marked(_ lease: LeaseDocument) -> LeaseDocument {
    var marked = lease
    marked.token = name(ofBid: lease.bid)
    return marked
  }

  /// An order with the name of its token.
  func marked(_ order: OrderDocument) -> OrderDocument {
    var order = order
    order.token = name(ofBid: order.id)
    return order
  }

  // MARK: Requests under a token

  func name(of secret: Substring) throws(Problem) -> String {
    let hash = Self.hash(secret)
    return try name(ofValid: store.withLock { $0.tokens.values.first { $0.hash == hash } })
  }

  func check(name: String) throws(Problem) { _ = try self.name(ofValid: store.withLock { $0.tokens[name] }) }

  private func name(ofValid token: TokenStore.Token?) throws(Problem) -> String {
    guard let token, token.isValid(atMs: now) else {
      var problem = Problem.unauthorized
      problem.detail =
        "the API token is unknown, expired or revoked; ask the node's owner for a new one"
      throw problem
    }
    return token.rules.name
  }

  /// Whether the present request may see an order.
  func isVisible(order: OrderID?) -> Bool { Caller.token.map { name(ofBid: order) == $0 } ?? true }

  /// A token sees the leases that it has bought, and all leases of the rentals that it has begun.
  func isVisible(_ lease: LeaseDocument) -> Bool { isVisible(order: lease.bid) || isVisible(order: lease.rentalBid) }
}

extension TokenBook: NodeFeature {
  func addRoutes(to routes: inout Routes) {
    routes.add(API.tokens) { request in
      let month = try request.query("month").map(Month.init(requested:))
      return await self.documents(in: month).filter { Caller.token == nil || Caller.token == $0.name }
    }
    routes.add(API.tokenPurchases) { _ in await self.purchases() }
    routes.add(API.rotateToken) { try await self.rotate($0.parameter("name")) }
    routes.add(API.createToken) { try await self.create($0.body()) }
    routes.add(API.setTokenBudget) { try await self.setBudget(of: $0.parameter("name"), to: $0.body()) }
    routes.add(API.revokeToken) { try await self.revoke($0.parameter("name")) }
  }
}
