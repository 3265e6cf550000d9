import Accounts
import Gossip
import HTTPTypes
import Hummingbird
import Market
import NIOCore
import NodeAPI
import NodeCore
import NodeCrypto
import Payments
import Proofs

/// Accounts, payments, earnings and statements of account.
struct AccountRoutes: Sendable {
  let ledger: LedgerRuntime

  func addRoutes(to routes: inout Routes) {
    routes.add(API.accounts) { request in
      try await request.page(of: ledger.read { $0.documents() }, id: \.node)
    }
    routes.add(API.account) { request in
      let leaseCount = try request.query("before") == nil ? request.limit() : nil
      let node = try await counterparty(request)
      var history = await ledger.history(of: node, leaseCount: leaseCount ?? .max)
      history.lines = try request.page(of: history.lines.reversed(), id: \.id).reversed()
      return history
    }
    routes.add(API.bill) { try await ledger.bill(counterparty($0), $0.body()) }
    routes.add(API.notePayment) { try await ledger.note(counterparty($0), $0.body()) }
    routes.add(API.waive) { request in
      let body = try await request.body()
      return try await ledger.waive(claimsAgainst: counterparty(request), lease: body.lease)
    }
    routes.add(API.acceptBalance) { try await ledger.acceptBalance(with: counterparty($0)) }
    routes.add(API.releasePayouts) { try await ledger.releasePayouts(to: counterparty($0)) }
    routes.add(API.confirmPayment) { try await ledger.answer(payment($0), wasReceived: true) }
    routes.add(API.confirmDelivery) { try await ledger.confirmDelivery($0.parameter("id")) }
    routes.add(API.declinePayment) { try await ledger.answer(payment($0), wasReceived: false) }
    routes.addList(API.charges) { request in
      let (accounts, rentalIDs) = await LedgerActor.run { (ledger.core.accounts, ledger.core.rentalIDs) }
      return Listing(try request.page(of: accounts.billedTrades, id: \.trade.hex)) {
        accounts.chargeDocuments(of: $0, rentalIDs: rentalIDs, now: ledger.clock.now)
      }
    }
    routes.add(API.earnings) { _ in
      let (log, accounts) = await LedgerActor.run { (ledger.service, ledger.core.accounts) }
      let income = Income(of: accounts)
      return log.earnings(income.sales, adjustments: income.adjustments, booked: income.booked)
    }
    routes.addResponse(API.statement) { request in try await statement(request) }
  }

  private func counterparty(_ request: RouteRequest<some Any>) async throws -> NodeID {
    try await ledger.counterparty(request.parameter("node"))
  }

  private func payment(_ request: RouteRequest<some Any>) async throws -> Payment {
    let query = try IdentifierQuery("payment", request.parameter("id"))
    let accounts = await ledger.snapshot
    let found = accounts.counterparties.flatMap { accounts.journal(of: $0).payments.values }.map(\.payment)
      .filter { query.matches($0.id) }
    try query.only(among: found.map(\.id), hint: "`accounts NODE` lists them")
    return found[0]
  }

  private func statement(_ request: RouteRequest<some Any>) async throws -> Response {
    let month = try Month(requested: request.parameter("month"))
    let name = try request.word("format", among: StatementFormat.allCases.map(\.rawValue))
    let format = name.flatMap(StatementFormat.init(rawValue:)) ?? .json
    let includesFees = try request.words("include", among: ["fees"]) != nil
    var other: NodeID?
    if let digits = request.query("node") { other = try await ledger.counterparty(digits) }
    let accounts = await ledger.snapshot
    let statement = try StatementDocument(
      month, with: other, includingFees: includesFees, of: accounts, by: ledger.identity,
      network: ledger.node.genesis.networkID)
    var response = format == .json ? try Response.json(statement) : try file(of: statement, as: format)
    if let doubtful = statement.accountsInDoubt { response.headers[Self.accountsInDoubt] = "\(doubtful.count)" }
    return response
  }

  private static let accountsInDoubt = HTTPField.Name("P2PNode-Accounts-In-Doubt")!

  private func file(of statement: StatementDocument, as format: StatementFormat) throws -> Response {
    let ending = format == .html ? "html" : "csv"
    return .download(
      try format.text(statement), named: "invoice-\(statement.month).\(ending)", mediaType: "text/\(ending)")
  }
}

extension LedgerRuntime {
  /// The present key of the node that a request names.
  func counterparty(_ digits: String) async throws -> NodeID {
    let query = try IdentifierQuery("other node", digits)
    let seen = await node.read { core, _ in core.feeds.sorted.map(\.author) + core.peers.map(\.node) }
    let others = (seen + core.accounts.counterparties).filter { !core.accounts.ownKeys.contains($0) }
    // A lease's name stands for its other party.
    if !others.contains(where: query.matches), case let sales = core.sales.matching(query.text), sales.count == 1 {
      let terms = sales[0].terms
      return core.accounts.presentKey(of: core.accounts.ownKeys.contains(terms.buyer) ? terms.provider : terms.buyer)
    }
    return core.accounts.presentKey(of: try query.only(among: others, hint: "`accounts` lists them"))
  }
}

extension Month {
  init(requested text: String) throws {
    guard let month = Month(text) else {
      throw Problem.badRequest("month is \"\(text.excerpt)\"; allowed: \(Month.allowed)")
    }
    self = month
  }
}
