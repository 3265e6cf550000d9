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

/// Accounts, payments and invoices.
extension APIServer {
  func addMoneyRoutes(_ api: RouterGroup<BasicRequestContext>, _ accounts: AccountRuntime) {
    api.get("accounts") { request, _ in
      try await json(page(of: accounts.snapshot.documents(now: NodeRuntime.now), request, id: \.node))
    }
    api.get("accounts/:node") { request, context in
      let node = try await counterparty(context.parameters.require("node"), accounts)
      var history = await accounts.snapshot.history(of: node, now: NodeRuntime.now)
      history.lines = try page(of: history.lines.reversed(), request, id: \.id).reversed()
      return try json(history)
    }
    api.post("accounts/:node/bill") { request, context in
      try await json(accounts.bill(counterparty(context.parameters.require("node"), accounts), document(of: request)))
    }
    api.post("accounts/:node/payments") { request, context in
      try await json(accounts.note(counterparty(context.parameters.require("node"), accounts), document(of: request)))
    }
    api.post("payments/:id/confirm") { _, context in
      try await json(accounts.answer(payment(context, accounts), hasCome: true))
    }
    api.post("payments/:id/decline") { _, context in
      try await json(accounts.answer(payment(context, accounts), hasCome: false))
    }
    api.get("earnings") { _, _ in
      let (log, ledger) = await accounts.onQueue { (accounts.service, accounts.core.ledger) }
      return try json(log.earnings(ledger.pages.values.flatMap(\.sold.values)))
    }
    api.get("invoices/:month") { request, context in try await invoice(request, context, accounts) }
  }

  private func counterparty(_ text: String, _ accounts: AccountRuntime) async throws -> NodeID {
    let ledger = await accounts.snapshot.ledger
    let node: NodeID = try await only("other node", named: text.lowercased(), hint: "; `accounts` lists them") {
      core, _ in
      (core.feeds.sorted.map(\.author) + core.peers.map(\.node) + ledger.pages.keys).filter {
        !ledger.ownKeys.contains($0)
      }
    }
    return ledger.presentKey(of: node)
  }

  private func payment(_ context: BasicRequestContext, _ accounts: AccountRuntime) async throws -> Payment {
    let text = try context.parameters.require("id").lowercased()
    let prefix = try prefix("payment", named: text)
    let found = await accounts.snapshot.ledger.pages.values.flatMap(\.payments).map(\.payment).filter {
      prefix.matches($0.id)
    }
    _ = try only("payment", named: text, hint: "; `accounts NODE` lists them", found: found.map(\.id))
    return found[0]
  }

  private func invoice(_ request: Request, _ context: BasicRequestContext, _ accounts: AccountRuntime) async throws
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
    if let digits = query["node"] { node = try await counterparty(String(digits), accounts) }
    let core = await accounts.snapshot
    let trades = core.ledger.pages.values.flatMap(\.charges).filter { month.times.contains($0.time) }.map(\.sale.trade)
    let receipts = await runtime.read { core, _ in
      trades.reduce(into: [TradeID: Receipt]()) { $0[$1] = core.ledger[$1]?.receipt }
    }
    let invoice = try InvoiceDocument(
      month, with: node, of: core, receipts: receipts, by: accounts.identity, network: runtime.genesis.networkID)
    guard format != .json else { return try json(invoice) }
    let ending = format == .html ? "html" : "csv"
    return Response(
      status: .ok,
      headers: [
        .contentType: "text/\(ending); charset=utf-8",
        .contentDisposition: "attachment; filename=invoice-\(month).\(ending)",
      ],
      body: .init(byteBuffer: ByteBuffer(string: try format.text(invoice) + "\n")))
  }
}
