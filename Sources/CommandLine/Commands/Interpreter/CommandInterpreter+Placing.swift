import CommandSupport
import Market
import NodeAPI
import NodeClient
import NodeConsole

/// Placing, amending and cancelling orders.
extension CommandInterpreter {
  func perform(_ command: TradingCommand) async throws -> CommandResult {
    switch command {
    case .place(let request): try await OrderPlacer.place(request, by: self)
    case .proposeBid(let gpus, let classes): try await proposeBid(gpus: gpus, gpuClasses: classes)
    case .offerHardware(let offer): try await OrderPlacer.place(complete(offer), by: self)
    case .amend(let id, let draft): try await amend(id, draft)
    case .cancel(let id): try await cancel(id, documentText())
    case .cancelAll(let side): try await cancelAll(on: side, documentText())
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
    guard !isDryRun else { return await run(line: line) }
    guard let question else { return failure(problem: .badCommand("\(needed), such as: \(line)")) }
    guard await question("For an hour at today's price: \(TerminalText.clean(line))\nPlace it?") else {
      return .declined("The order was not placed.")
    }
    return await run(line: line)
  }

  /// Completes an offer with the machine's hardware.
  private func complete(_ offer: HardwareOffer) async throws -> OrderRequest {
    let classes = try await network().gpuClasses
    return try offer.request(from: await machine(classes: classes), network: classes)
  }

  /// Cancels the one order whose id begins with `id`.
  func cancel(_ id: String, _ text: DocumentText) async throws -> CommandResult {
    let order = try await client.call(API.cancelOrder, try await orderToCancel(id).id)
    return show(order, text.order).with(labelled(order.warnings))
  }

  /// An order that cannot be cancelled does not keep the others open.
  private func cancelAll(on side: OrderDocument.Side?, _ text: DocumentText) async throws -> CommandResult {
    let orders = try await client.call(API.cancelOrders, body: CancelRequest(side: side))
    let result = show(orders.filter { !$0.canTrade }, isSuccess: !orders.contains(where: \.canTrade)) {
      $0.isEmpty ? "No order was cancelled." : text.orders($0, scope: .mine)
    }
    return result.with(labelled(orders.flatMap { $0.warnings ?? [] }))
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

  /// Amends one of our orders. The allowed changes depend on its side, so the order is fetched first.
  private func amend(_ id: String, _ draft: AmendDraft) async throws -> CommandResult {
    let current = try await client.call(API.order, id)
    var changes = try draft.request(for: current.side, lasting: current.durationMs)
    if let micros = draft.price(changing: current.priceMicros, tickMicros: try await network().priceTickMicros) {
      changes.priceMicros = micros
    }
    let text = try await documentText()
    if question != nil {
      let doubts = try await client.call(API.checkAmendment, current.id, body: changes).warnings
      guard await isWanted(despite: doubts, "Change it?") else { return .declined("The order was not changed.") }
    }
    let order = try await client.call(API.amendOrder, current.id, body: changes)
    return show(order, text.amended).with(warnings(about: order))
  }

  func isWanted(despite doubts: [String], _ end: String) async -> Bool {
    guard let question, !doubts.isEmpty else { return true }
    return await question(doubts.map(TerminalText.clean).joined(separator: "\n") + " " + end)
  }

  /// What nobody was asked about.
  func warnings(about order: OrderDocument) -> [String] {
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
