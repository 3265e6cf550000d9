import Accounts
import Gossip
import HTTPTypes
import Hummingbird
import Leases
import Market
import NIOCore
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement

/// Accounts, payments, earnings and statements of account.
extension APIServer {
  func addMoneyRoutes(_ api: RouterGroup<BasicRequestContext>, _ ledger: LedgerRuntime) {
    api.get("accounts") { request, _ in
      try await json(page(of: ledger.read { $0.documents() }, request, id: \.node))
    }
    api.get("accounts/:node") { request, context in
      let node = try await counterparty(context, ledger)
      var history = await ledger.history(of: node)
      history.lines = try page(of: history.lines.reversed(), request, id: \.id).reversed()
      return try json(history)
    }
    api.post("accounts/:node/bill") { request, context in
      try await json(ledger.bill(counterparty(context, ledger), document(of: request)))
    }
    api.post("accounts/:node/payments") { request, context in
      try await json(ledger.note(counterparty(context, ledger), document(of: request)))
    }
    api.post("accounts/:node/waive") { request, context in
      let body = try await document(WaiverRequest.self, of: request)
      return try await json(ledger.waive(claimsAgainst: counterparty(context, ledger), lease: body.lease))
    }
    api.post("accounts/:node/accept") { _, context in
      try await json(ledger.acceptBalance(with: counterparty(context, ledger)))
    }
    api.post("payments/:id/confirm") { _, context in
      try await json(ledger.answer(payment(context, ledger), wasReceived: true))
    }
    api.post("payments/:id/decline") { _, context in
      try await json(ledger.answer(payment(context, ledger), wasReceived: false))
    }
    api.get("earnings") { _, _ in
      let (log, accounts) = await ledger.onQueue { (ledger.service, ledger.core.accounts) }
      return try json(log.earnings(accounts.ownSales, distributions: accounts.distributions))
    }
    api.get("invoices/:month") { request, context in try await statement(request, context, ledger) }
  }

  /// The present key of the node that the path names.
  func counterparty(_ context: BasicRequestContext, _ ledger: LedgerRuntime) async throws -> NodeID {
    try await counterparty(context.parameters.require("node"), ledger)
  }

  func counterparty(_ text: String, _ ledger: LedgerRuntime) async throws -> NodeID {
    let (known, ownKeys) = await ledger.read { ($0.counterparties, $0.ownKeys) }
    let node: NodeID = try await only("other node", named: text.lowercased(), hint: "; `accounts` lists them") {
      core, _ in
      (core.feeds.sorted.map(\.author) + core.peers.map(\.node) + known).filter { !ownKeys.contains($0) }
    }
    return await ledger.read { $0.presentKey(of: node) }
  }

  private func payment(_ context: BasicRequestContext, _ ledger: LedgerRuntime) async throws -> Payment {
    let text = try context.parameters.require("id").lowercased()
    let prefix = try prefix("payment", named: text)
    let accounts = await ledger.snapshot
    let found = accounts.counterparties.flatMap { accounts.journal(of: $0).payments.values }.map(\.payment)
      .filter { prefix.matches($0.id) }
    _ = try only("payment", named: text, hint: "; `accounts NODE` lists them", found: found.map(\.id))
    return found[0]
  }

  private func statement(_ request: Request, _ context: BasicRequestContext, _ ledger: LedgerRuntime) async throws
    -> Response
  {
    let (text, query) = (try context.parameters.require("month"), request.uri.queryParameters)
    guard let month = Month(text) else {
      throw Problem.badRequest("month is \"\(text.excerpt)\"; allowed: \(Month.allowed)")
    }
    let name = String(query["format"] ?? "json")
    guard let format = InvoiceFormat(rawValue: name) else {
      throw Problem.badRequest(
        "format is \"\(name.excerpt)\"; allowed: \(InvoiceFormat.allCases.map(\.rawValue).joined(separator: ", "))")
    }
    var node: NodeID?
    if let digits = query["node"] { node = try await counterparty(String(digits), ledger) }
    let accounts = await ledger.snapshot
    let statement = try InvoiceDocument(
      month, with: node, of: accounts, by: ledger.identity, network: runtime.genesis.networkID)
    var response = format == .json ? try json(statement) : try file(of: statement, as: format)
    // The format has no field for it, and a new one would not verify with the first release.
    let doubtful = (node.map { [$0] } ?? accounts.counterparties).count { accounts.doubt(about: $0) != nil }
    if doubtful > 0 { response.headers[Self.accountsInDoubt] = "\(doubtful)" }
    return response
  }

  private static let accountsInDoubt = HTTPField.Name("P2PNode-Accounts-In-Doubt")!

  private func file(of statement: InvoiceDocument, as format: InvoiceFormat) throws -> Response {
    let ending = format == .html ? "html" : "csv"
    return Response(
      status: .ok,
      headers: [
        .contentType: "text/\(ending); charset=utf-8",
        .contentDisposition: "attachment; filename=invoice-\(statement.month).\(ending)",
      ],
      body: .init(byteBuffer: ByteBuffer(string: try format.text(statement) + "\n")))
  }
}
