import Glibc
import HTTPTypes
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement
import Synchronization

/// The API tokens and what each has spent, in `tokens.json`.
///
/// The most that a bid can cost is on disk before the bid is signed. So a crash can make a token spend less than it may,
/// and never more.
package final class TokenBook: Sendable {
  /// What the secrets begin with.
  package static let prefix = "p2pt_"
  /// The name of the token under which the present request runs; nil for the owner.
  @TaskLocal static var current: String?

  private struct Token: Codable {
    var rules: TokenDocument
    /// The hash of the secret.
    let hash: String
    var bids: [Spending] = []

    func left(now: Int64) -> Int64 {
      let since = rules.periodMs.map { now - $0 } ?? .min
      return bids.filter { $0.timeMs > since }.reduce(rules.spendMicros) { max(0, $0 - $1.micros) }
    }
  }

  private struct Spending: Codable {
    /// Names the request until there is an order.
    let ticket: String
    let timeMs: Int64
    /// The most that it can cost, and once it is decided what it has bought.
    var micros: Int64
    var order: String?
    var isDecided = false
  }

  private let runtime: NodeRuntime
  private let path: String
  private let tokens: Mutex<[String: Token]>
  /// The names of the tokens, by the ids of their orders.
  private let owners: Mutex<[String: String]>
  private var now: Int64 { NodeRuntime.now.milliseconds }

  init(runtime: NodeRuntime, directory: String) throws {
    self.runtime = runtime
    path = directory + "/tokens.json"
    let kept: [Token]
    do { kept = access(path, F_OK) == 0 ? try NodeJSON.decode(from: InputFile.read(path, limit: 1 << 30)) : [] } catch {
      throw NodeStartError.privateFile(path: path, why: "\(error); without the file the node starts, and has no tokens")
    }
    tokens = Mutex(Dictionary(kept.map { ($0.rules.name, $0) }) { $1 })
    owners = Mutex(
      Dictionary(kept.flatMap { token in token.bids.compactMap(\.order).map { ($0, token.rules.name) } }) { $1 })
  }

  private static func hash(_ secret: some StringProtocol) -> String { (Blake2b.hash(Array(secret.utf8)) as Digest).hex }

  /// Changes the tokens, if the disk takes that.
  private func change(_ body: (inout [String: Token]) -> Problem?) throws(Problem) {
    let problem = tokens.withLock { tokens -> Problem? in
      var changed = tokens
      if let problem = body(&changed) { return problem }
      do { try PrivateFile.write(NodeJSON.text(Array(changed.values)), to: path) } catch {
        return Problem(.storeFailing("\(error)"))
      }
      tokens = changed
      return nil
    }
    if let problem { throw problem }
  }

  // MARK: The owner

  func create(_ request: TokenRequest) throws(Problem) -> TokenDocument {
    let name = request.name ?? "token-\(tokens.withLock { $0.count } + 1)"
    guard name.wholeMatch(of: /[a-z0-9-]{1,32}/) != nil else {
      throw .badRequest("name is \"\(name.excerpt)\"; allowed: 1 to 32 lowercase letters, digits and hyphens")
    }
    for (field, value) in [
      ("spend_micros", request.spendMicros), ("period_ms", request.periodMs ?? 1), ("life_ms", request.lifeMs ?? 1),
    ]
    where !(1...100_000_000_000_000).contains(value) {
      throw .badRequest("\(field) is \(value); allowed: 1 to 10^14")
    }
    for id in request.gpuClasses ?? [] where runtime.genesis.gpuClass(named: id) == nil {
      throw .badRequest("a class is \"\(id.excerpt)\"; allowed: those that `classes` lists")
    }
    var rules = TokenDocument(name: name, spendMicros: request.spendMicros, leftMicros: request.spendMicros)
    (rules.periodMs, rules.gpuClasses, rules.expiryMs) = (
      request.periodMs, request.gpuClasses, request.lifeMs.map { now + $0 }
    )
    let secret = Self.prefix + Hex.encode(Sodium.randomBytes(count: 32))
    try change {
      $0.updateValue(Token(rules: rules, hash: Self.hash(secret)), forKey: name).map { _ in
        .notNow("The name is taken", "there is a token \(name); allowed: a new name")
      }
    }
    rules.secret = secret
    return rules
  }

  func revoke(_ name: String) async throws(Problem) -> TokenDocument {
    guard var known = await documents().first(where: { $0.name == name }) else {
      throw .notFound("there is no token \"\(name.excerpt)\"")
    }
    known.expiryMs = min(now, known.expiryMs ?? now)
    // Without the hash no clock that is set back brings it to life.
    try change {
      $0[name] = Token(rules: known, hash: "", bids: $0[name]?.bids ?? [])
      return nil
    }
    return known
  }

  func documents() async -> [TokenDocument] {
    await countDecided()
    return tokens.withLock { $0 }.sorted { $0.key < $1.key }.map { _, token in
      var document = token.rules
      document.leftMicros = token.left(now: now)
      return document
    }
  }

  /// An order with the name of its token.
  func marked(_ order: OrderDocument) -> OrderDocument {
    var order = order
    order.token = owners.withLock { $0[order.id] }
    return order
  }

  // MARK: Requests under a token

  func name(of secret: Substring) throws(Problem) -> String {
    let hash = Self.hash(secret)
    guard let rules = tokens.withLock({ $0.values.first { $0.hash == hash }?.rules }), now < rules.expiryMs ?? .max
    else {
      var problem = Problem.unauthorized
      problem.detail =
        "the API token is unknown, expired or revoked; allowed: one that `p2pnode token list` shows as valid"
      throw problem
    }
    return rules.name
  }

  /// Whether the present request may see an order and the leases that it has bought.
  func isVisible(order: String?) -> Bool {
    Self.current.map { name in owners.withLock { $0[order ?? ""] } == name } ?? true
  }

  /// Takes the most that a bid can cost out of a token's budget.
  func reserve(_ command: OrderCommand, ticket: String, for name: String) async throws(Problem) {
    // A bid that waits in the book would outlive its token and its period.
    guard case .place(let body, _) = command, case .bid(let bid) = body, body.timeInForce.isImmediate else {
      throw .token(name, "cannot place this order; allowed: a bid with the time_in_force fok or ioc")
    }
    let genesis = runtime.genesis
    let classes = Set(body.gpuClasses.map { genesis.gpuClass(at: $0).id })
    // Each piece of a split bid is rounded up by itself.
    let rounding = body.isSplit ? Int64(bid.gpus) : 0
    let most =
      genesis.total(bid.price, gpus: bid.gpus, slots: bid.durationSlots).map {
        Int64(clamping: Int128($0.micros) + Int128(rounding))
      } ?? .max
    await countDecided()
    try change { tokens in
      // What a crash has left of the same request.
      tokens[name]?.bids.removeAll { $0.ticket == ticket && $0.order == nil && now - $0.timeMs < 3_600_000 }
      guard let token = tokens[name] else { return .unauthorized }
      if let allowed = token.rules.gpuClasses, let other = classes.subtracting(allowed).min() {
        return .token(name, "cannot buy \(other); allowed: \(allowed.joined(separator: ", "))")
      }
      let left = token.left(now: now)
      guard most <= left else {
        return .token(
          name,
          "has \(Decimal.format(micros: left)) \(genesis.currency) left, and this bid can cost \(Decimal.format(micros: most))"
        )
      }
      tokens[name]?.bids.append(Spending(ticket: ticket, timeMs: now, micros: max(0, most)))
      return nil
    }
  }

  /// Notes what has become of a request. If the disk does not take that, the whole amount stays spent.
  func conclude(_ ticket: String, of name: String, _ outcome: KeyedOrders.Outcome) {
    let order: String?
    switch outcome {
    case .placed(let id), .known(let id): order = id.hex
    case .refused(.notDurableYet), .invalid, .otherRequest, .unreadable: return
    case .refused: order = nil
    }
    if let order { owners.withLock { $0[order] = name } }
    try? change { tokens in
      guard let index = tokens[name]?.bids.lastIndex(where: { $0.ticket == ticket && $0.order == nil }) else {
        return nil
      }
      if let order { tokens[name]?.bids[index].order = order } else { tokens[name]?.bids.remove(at: index) }
      return nil
    }
  }

  /// Gives back what decided bids have not spent.
  private func countDecided() async {
    let open = tokens.withLock { $0.values.flatMap(\.bids) }.filter { !$0.isDecided }.compactMap {
      $0.order.flatMap { OrderID(hex: $0) }
    }
    let spent = await runtime.read { core, now in
      open.reduce(into: [String: Int64]()) { spent, id in
        guard let state = core.ownOrderState(id, now: now)?.state, state != .open, core.undecidedCount(of: id) == 0
        else { return }
        let trades = core.ledger.trades(of: id).compactMap { core.ledger[$0] }.filter {
          $0.state == .settled && core.isOwn($0.terms.buyer)
        }
        spent[id.hex] = trades.reduce(0) { $0 + $1.terms.total.micros }
      }
    }
    guard !spent.isEmpty else { return }
    try? change { tokens in
      for (name, token) in tokens {
        for (index, bid) in token.bids.enumerated() {
          guard let micros = bid.order.flatMap({ spent[$0] }) else { continue }
          tokens[name]?.bids[index].micros = micros
          tokens[name]?.bids[index].isDecided = true
        }
      }
      return nil
    }
  }
}
