import CommandSupport
import Market
import NodeAPI
import NodeClient
import NodeConsole
import NodeCrypto

/// Places one order for the `bid` and `offer` commands: quotes it, lets a person confirm it, and tells what it has bought.
struct OrderPlacer {
  /// The console announces later fills, so it waits only for a provider that answers at once.
  private static let consoleTimeout: Duration = .seconds(1)

  private let interpreter: CommandInterpreter
  private let text: DocumentText
  private var request: OrderRequest
  /// What a bid would buy now.
  private var pieces: [QuoteDocument.Piece] = []
  private var doubts: [String] = []

  private var client: any NodeAPIClient { interpreter.client }
  /// A bid trades with single offers only, so these are bought before it is placed.
  private var chains: [QuoteDocument.Piece] { pieces.filter { $0.parts != nil } }

  static func place(_ request: OrderRequest, by interpreter: CommandInterpreter) async throws -> CommandResult {
    var placer = OrderPlacer(interpreter: interpreter, text: try await interpreter.documentText(), request: request)
    if request.side == .bid, request.postOnly != true { await placer.quote() }
    return try await placer.confirmAndPlace()
  }

  /// Also lets the window of a bid that names no time end right after the soonest hours within its price. The market fills
  /// a bid with the cheapest hours of its window, which may be tomorrow's.
  private mutating func quote() async {
    let wantsSoonest = !request.namesTime && request.apart != true
    let quote: QuoteDocument
    do {
      quote = try await client.call(API.quote, body: QuoteRequest(withChainsFor: request))
    } catch {
      // If the bid is invalid or the node is down, placing it says so.
      guard wantsSoonest, error.catchUp != nil else { return }
      return doubts.append(
        "the soonest hours are not known yet, so the bid gets the cheapest; add `within` to limit its start")
    }
    let plan = quote.plan(for: request)
    pieces = plan.pieces
    guard wantsSoonest, let startMs = plan.startMs, startMs < quote.cheapest.startMs ?? startMs else { return }
    // The start may slip by a slot while the bid is on its way.
    request.withinMs = startMs - quote.startMs + quote.durationMs + text.slotMs
  }

  private mutating func confirmAndPlace() async throws -> CommandResult {
    let isShown = interpreter.question != nil || interpreter.isDryRun
    let preview = isShown ? try await client.call(API.preview, body: request) : nil
    doubts += chains.creditWarnings + chains.deliveryWarnings
    // Only the check knows about a bid's credit and whether its provider can be reached.
    if isShown || request.side == .bid {
      doubts += try await client.call(API.checkOrder, body: request).warnings.filter { !doubts.contains($0) }
    }
    let declined = CommandResult.declined("The order was not placed.")
    if let preview, preview.needsTicket || !chains.isEmpty || interpreter.isDryRun {
      let ticket = OrderTicket(
        request, preview: preview, pieces: pieces, warnings: doubts, nowMs: interpreter.now)
      guard let question = interpreter.question, !interpreter.isDryRun else {
        return interpreter.show(ticket) { text.ticket($0) + "\nThis was a dry run, and nothing was placed." }
      }
      guard await question(text.ticket(ticket) + "\nPlace it?") else { return declined }
      request = ticket.order
    } else if await !interpreter.isWanted(despite: doubts, "Place it?") {
      return declined
    }
    if interpreter.question != nil { doubts = [] }
    return try await chains.isEmpty ? placeAlone() : placeAfterChains()
  }

  private func placeAlone() async throws -> CommandResult {
    let order = try await placeAndWait(request)
    let unasked = doubts.filter { order.warnings?.contains($0) != true }
    let warnings = interpreter.warnings(about: order) + interpreter.labelled(unasked)
    guard interpreter.answerTimeout != nil, order.side == .bid else {
      let hasMissed = interpreter.question != nil && !pieces.isEmpty && order.state == .open && order.gpusTraded == 0
      let note = hasMissed ? "\nThose offers are gone, so nothing has been bought yet. The bid stays open." : ""
      return interpreter.show(order) { text.order($0) + note }.with(warnings)
    }
    let fills = order.gpusTraded ?? 0 > 0 ? await fills(try await purchases(by: [order.id])) : []
    return interpreter.show(order) { text.placed($0, fills: fills) }.with(warnings)
  }

  /// A script gets one order, as from any bid. It names the others.
  private func placeAfterChains() async throws -> CommandResult {
    var rest = request
    var ids: [OrderID] = []
    var warnings = doubts
    for chain in chains {
      let outcome = try await client.buy(PurchaseOrder(chain, for: request))
      guard let first = outcome.leases.first else {
        warnings.append("the adjacent offers were not bought: \(outcome.reason ?? "they are gone")")
        continue
      }
      ids += ([first] + (outcome.laterLeases ?? [])).compactMap(\.bid)
      rest.narrow(toRestOf: chain)
    }
    if rest.gpus > 0 { ids.insert(try await placeAndWait(rest).id, at: 0) }
    var order = try await client.call(API.order, ids[0])
    order.placedWith = ids.count > 1 ? Array(ids.dropFirst()) : nil
    let trades = try await purchases(by: ids)
    // The console announces each fill by itself.
    let announcesFills = interpreter.answerTimeout == nil && interpreter.question != nil
    var lines = announcesFills ? [] : await fills(trades)
    if order.state != .filled, rest.gpus > 0 { lines.insert(text.order(order), at: 0) }
    if !trades.isEmpty {
      let total = trades.map(\.totalMicros).reduce(0, +)
      lines.append("Bought in \(counted(trades.count, "trade")), for \(text.cost(total)) in all.")
    }
    return interpreter.show(order) { _ in lines.joined(separator: "\n") }.with(interpreter.labelled(warnings))
  }

  /// Waits a while for the answers to a bid, if somebody is there to read the outcome.
  private func placeAndWait(_ request: OrderRequest) async throws -> OrderDocument {
    let placed = try await client.place(request)
    let timeout = interpreter.answerTimeout ?? (interpreter.question == nil ? nil : Self.consoleTimeout)
    guard let timeout, placed.side == .bid, placed.undecided ?? 0 > 0 else { return placed }
    var order = try await client.call(API.order, placed.id, query: ["wait_ms": Int64(timeout / .milliseconds(1))])
    order.warnings = placed.warnings
    return order
  }

  /// The settled trades of some bids, the earliest hours first. JSON does not show them.
  private func purchases(by bids: [OrderID]) async throws -> [TradeDocument] {
    guard case .text = interpreter.format else { return [] }
    var trades: [TradeDocument] = []
    for bid in bids { trades += try await client.trades(.mine, filter: ["order": bid.hex, "state": "settled"]) }
    return trades.sorted { $0.startMs < $1.startMs }
  }

  /// A line for each trade, which says how to use it.
  private func fills(_ trades: [TradeDocument]) async -> [String] {
    var lines: [String] = []
    for trade in trades { lines.append(await interpreter.fill(trade, text)) }
    return lines
  }
}

extension OrderRequest {
  /// What is left of a bid is for the same hours as the chain.
  fileprivate mutating func narrow(toRestOf chain: QuoteDocument.Piece) {
    gpus -= chain.gpus
    minimumGpus = minimumGpus.map { min($0, gpus) }
    startMs = chain.startMs
    endMs = chain.endMs
    durationMs = nil
    withinMs = nil
    expiryMs = expiryMs.map { min($0, chain.startMs) }
  }
}

extension PurchaseOrder {
  fileprivate init(_ chain: QuoteDocument.Piece, for bid: OrderRequest) {
    let machine = MachineRequest(gpuClasses: [chain.gpuClass], gpus: chain.gpus)
    self.init(
      request: PurchaseRequest(machines: [machine], durationMs: chain.endMs - chain.startMs),
      terms: PurchaseTerms(chain, choice: 0))
    request.partialMarket = bid.partialMarket
    terms.requirements = bid.requirements
  }
}
