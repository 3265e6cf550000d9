import CommandSupport
import Market
import NodeAPI
import NodeClient
import NodeConsole

/// Placing and amending orders: a question before what looks like a mistake, and afterwards what an order has bought.
extension CommandInterpreter {
  func perform(_ command: TradingCommand) async throws -> CommandResult {
    switch command {
    case .place(let request): try await placeWithChains(request)
    case .proposeBid(let gpus, let classes): try await proposeBid(gpus: gpus, gpuClasses: classes)
    case .offerHardware(let offer): try await place(complete(offer), documentText())
    case .amend(let id, let draft): try await amend(id, draft)
    case .cancel(let id): try await cancel(id, documentText())
    case .cancelAll: try await cancelAll(documentText())
    }
  }

  /// Completes a bid with an hour at the price of the soonest machine. A script has to state both itself.
  private func proposeBid(gpus: Int64, gpuClasses: [String]) async throws -> CommandResult {
    var hour = QuoteRequest(gpuClasses: gpuClasses, gpus: gpus)
    hour.durationMs = 3_600_000
    let needed = "bid needs \"at PRICE\" and \"for DURATION\""
    guard let piece = try await client.call(API.quote, body: hour).soonest.pieces.first else {
      let reason = try await client.call(API.status).clockTrouble ?? "there is no offer to take a price from"
      return failure(problem: .badCommand("\(needed); \(reason)"))
    }
    let line = "bid \(gpus) \(piece.gpuClass) at \(Decimal.format(micros: piece.priceMicros)) for 1h"
    guard let question else { return failure(problem: .badCommand("\(needed), such as: \(line)")) }
    guard await question("For an hour at today's price: \(TerminalText.clean(line))\nPlace it?") else {
      return .declined("The order was not placed.")
    }
    return await run(line: line)
  }

  func placeSoonest(_ request: OrderRequest) async throws -> CommandResult {
    guard let narrowed = await startingSoonest(request) else {
      let doubt = "the soonest hours are not known yet, so the bid gets the cheapest; add `within` to limit its start"
      return try await place(request, documentText(), knownDoubts: [doubt])
    }
    return try await place(narrowed, documentText())
  }

  /// A bid that names no time, with a window that ends right after the soonest hours within its price. The market fills
  /// a bid with the cheapest hours of its window, which may be tomorrow's.
  ///
  /// - Returns: nil if the node cannot tell those hours, because it is catching up.
  private func startingSoonest(_ request: OrderRequest) async -> OrderRequest? {
    guard request.side == .bid, !request.namesTime, request.postOnly != true, request.apart != true else {
      return request
    }
    let question = QuoteRequest(for: request, priceMicros: request.priceMicros)
    let quote: QuoteDocument
    do {
      quote = try await client.call(API.quote, body: question)
    } catch {
      // If the bid is invalid or the node is down, placing it says so.
      return error.catchUp == nil ? request : nil
    }
    guard let slotMs = try? await network().slotMs,
      quote.soonest.gpus == request.gpus, let soonestMs = quote.soonest.startMs,
      soonestMs < quote.cheapest.startMs ?? soonestMs
    else { return request }
    var narrowed = request
    // The start may slip by a slot while the bid is on its way.
    narrowed.withinMs = soonestMs - quote.startMs + quote.durationMs + slotMs
    return narrowed
  }

  /// Completes an offer with the machine's hardware.
  private func complete(_ offer: HardwareOffer) async throws -> OrderRequest {
    let classes = try await network().gpuClasses
    return try offer.request(from: await machine(classes: classes), network: classes)
  }

  /// Places an order. Of a bid, waits for the trades that it has under way, if somebody is there to read the outcome.
  func place(_ request: OrderRequest, _ text: DocumentText, knownDoubts: [String] = []) async throws -> CommandResult {
    var doubts = knownDoubts
    // Only the check knows about a bid's credit and whether its provider can be reached.
    if question != nil || request.side == .bid {
      doubts += try await self.doubts(from: APIRequest(API.checkOrder, body: request))
    }
    guard await isWanted(despite: doubts, "Place it?") else { return .declined("The order was not placed.") }
    let order = try await placeAndFollow(request)
    let unasked = question == nil ? doubts.filter { order.warnings?.contains($0) != true } : []
    let warnings = self.warnings(about: order) + labelled(unasked)
    guard answerTimeout != nil, order.side == .bid else { return show(order, text.order).with(warnings) }
    return try await showWithFills(order, text).with(warnings)
  }

  /// Places an order, and waits a while for the answers to a bid.
  func placeAndFollow(_ request: OrderRequest) async throws -> OrderDocument {
    let placed = try await client.place(request)
    guard let answerTimeout, placed.side == .bid else { return placed }
    var order = placed
    let start = ContinuousClock.now
    while order.undecided ?? 0 > 0, .now - start < answerTimeout {
      guard (try? await Task.sleep(for: pollInterval)) != nil else { break }
      order = try await client.call(API.order, order.id)
    }
    order.warnings = placed.warnings
    return order
  }

  /// A bid, and how to use what it has bought.
  private func showWithFills(_ order: OrderDocument, _ text: DocumentText) async throws -> CommandResult {
    guard case .text = format else { return show(order, text.order) }
    let trades = order.gpusTraded ?? 0 > 0 ? try await client.trades(.mine) : []
    var fills: [String] = []
    for trade in trades where trade.bid == order.id && trade.state == .settled { fills.append(await fill(trade, text)) }
    return show(order) { text.placed($0, fills: fills) }
  }

  /// Cancels the one order whose id begins with `id`.
  func cancel(_ id: String, _ text: DocumentText) async throws -> CommandResult {
    let order = try await client.call(API.cancelOrder, try await orderToCancel(id).id)
    return show(order, text.order).with(labelled(order.warnings))
  }

  /// An order that cannot be cancelled does not keep the others open.
  private func cancelAll(_ text: DocumentText) async throws -> CommandResult {
    var cancelled: [OrderDocument] = []
    var failures: [String] = []
    for order in try await client.call(API.orders) where [.open, .reserved, .suspended].contains(order.state) {
      do {
        cancelled.append(try await client.call(API.cancelOrder, order.id))
      } catch {
        failures.append("order \(IdentifierPrefix.short(order.id)) was not cancelled: \(error)")
      }
    }
    let result = show(cancelled, isSuccess: failures.isEmpty) {
      $0.isEmpty ? "No order was cancelled." : text.orders($0, scope: .mine)
    }
    return result.with(labelled(failures + cancelled.flatMap { $0.warnings ?? [] }))
  }

  /// People also try to cancel a booking, so the error for a lease's id names the right command.
  private func orderToCancel(_ id: String) async throws(NodeClientError) -> OrderDocument {
    do {
      return try await client.call(API.order, id)
    } catch {
      guard case .problem(var problem) = error, problem.status == 404,
        let lease = try? await client.call(API.lease, id), !lease.isOver
      else { throw error }
      let plan = try await client.call(API.planRentalEnding, lease.id)
      problem.detail = "\(lease.name) is a lease, which `end \(lease.name)` ends. \(plan.text)"
      throw .problem(problem)
    }
  }

  /// Amends an own order. The allowed changes depend on its side, so the order is fetched first.
  private func amend(_ id: String, _ draft: AmendDraft) async throws -> CommandResult {
    let current = try await client.call(API.order, id)
    let changes = try draft.request(for: current.side, lasting: current.durationMs)
    let text = try await documentText()
    if question != nil {
      let doubts = try await doubts(from: APIRequest(API.checkAmendment, current.id, body: changes))
      guard await isWanted(despite: doubts, "Change it?") else { return .declined("The order was not changed.") }
    }
    let order = try await client.call(API.amendOrder, current.id, body: changes)
    return show(order, text.amended).with(warnings(about: order))
  }

  /// What looks like a mistake before it is done.
  func doubts(from request: APIRequest) async throws -> [String] {
    let check: OrderCheckDocument = try await client.answer(to: request)
    return check.warnings
  }

  private func isWanted(despite doubts: [String], _ end: String) async -> Bool {
    guard let question, !doubts.isEmpty else { return true }
    return await question(doubts.map(TerminalText.clean).joined(separator: "\n") + " " + end)
  }

  /// What nobody was asked about.
  private func warnings(about order: OrderDocument) -> [String] {
    question == nil ? labelled(order.warnings) : []
  }

  package func labelled(_ warnings: [String]?) -> [String] {
    let label = TextStyle.yellow.apply(to: "warning:", colours: colours && Terminal.showsColours(.error))
    return (warnings ?? []).map { "\(label) \(TerminalText.clean($0))" }
  }
}

extension CommandResult {
  package func with(_ warnings: [String]) -> CommandResult {
    var result = self
    result.warnings = warnings
    return result
  }
}
