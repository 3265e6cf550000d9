import NodeAPI
import NodeClient
import NodeConsole

/// Placing and amending orders: a question before what looks like a mistake, and afterwards what an order has bought.
extension CommandInterpreter {
  func perform(_ command: TradingCommand) async throws(CommandFailure) -> CommandResult {
    switch command {
    case .place(let request): try await onNode(await startingSoonest(request), place)
    case .offerHardware(let offer): try await onNode(try await complete(offer), place)
    case .amend(let id, let draft): try await amend(id, draft)
    case .cancel(let id): try await onNode(id, cancel)
    }
  }

  /// A bid that names no time, with a window that ends right after the soonest hours within its price. The market fills
  /// a bid with the cheapest hours of its window, which may be tomorrow's.
  private func startingSoonest(_ request: OrderRequest) async -> OrderRequest {
    let namesTime = request.startMs != nil || request.endMs != nil || request.withinMs != nil
    guard request.side == .bid, !namesTime, request.postOnly != true, request.apart != true else { return request }
    var question = QuoteRequest(gpuClasses: request.gpuClasses, gpus: request.gpus)
    question.durationMs = request.durationMs
    question.priceMicros = request.priceMicros
    question.minimumGpus = request.minimumGpus
    question.allOrNone = request.allOrNone
    question.split = request.split
    question.requirements = request.requirements
    // If the bid is invalid or the node is down, placing it says so.
    guard let quote = try? await client.call(API.quote, body: question), let slotMs = try? await network().slotMs,
      quote.soonest.gpus == request.gpus, let soonestMs = quote.soonest.startMs,
      soonestMs < quote.cheapest.startMs ?? soonestMs
    else { return request }
    var narrowed = request
    // The start may slip by a slot while the bid is on its way.
    narrowed.withinMs = soonestMs - quote.startMs + quote.durationMs + slotMs
    return narrowed
  }

  /// Completes an offer with the machine's hardware.
  private func complete(_ offer: HardwareOffer) async throws(CommandFailure) -> OrderRequest {
    let network = try await ask { () async throws(NodeClientError) in try await self.network() }
    let machine = await machine(classes: network.gpuClasses)
    do { return try offer.request(from: machine, network: network.gpuClasses) } catch { throw .hardware(error) }
  }

  /// Amends an order. The allowed changes depend on its side, so the order is fetched first.
  private func amend(_ id: String, _ draft: AmendDraft) async throws(CommandFailure) -> CommandResult {
    let order = try await ask { () async throws(NodeClientError) in try await self.client.call(API.order, id) }
    let changes: AmendRequest
    do { changes = try draft.request(for: order.side) } catch { throw .line(error) }
    return try await ask { () async throws(NodeClientError) in
      try await self.amend(order.id, changes, try await self.documentText())
    }
  }

  /// Places an order. Of a bid, waits for the trades that it has under way, if somebody is there to read the outcome.
  func place(_ request: OrderRequest, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    var doubts: [String] = []
    // Only the check knows about a bid's credit and whether its provider can be reached.
    if question != nil || request.side == .bid {
      doubts = try await self.doubts { () async throws(NodeClientError) in
        try await self.client.call(API.checkOrder, body: request)
      }
    }
    if let question, await !isWanted(doubts, "Place it?", question) { return declined("The order was not placed.") }
    var order = try await client.place(request)
    let unasked = question == nil ? doubts.filter { order.warnings?.contains($0) != true } : []
    let warnings = self.warnings(about: order) + labelled(unasked)
    if let patience, order.side == .bid {
      let start = ContinuousClock.now
      while order.undecided ?? 0 > 0, .now - start < patience {
        guard (try? await Task.sleep(for: pollInterval)) != nil else { break }
        order = try await client.call(API.order, order.id)
      }
      if case .text = format {
        let trades = order.gpusTraded ?? 0 > 0 ? try await client.trades(.mine) : []
        let settled = trades.filter { $0.bid == order.id && $0.state == .settled }
        var fills: [String] = []
        for trade in settled { fills.append(await fill(trade, text)) }
        return show(order) { text.placed($0, fills: fills) }.with(warnings)
      }
    }
    return show(order, text.order).with(warnings)
  }

  /// Cancels the one order whose id begins with `id`.
  func cancel(_ id: String, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    let order = try await client.call(API.cancelOrder, try await client.call(API.order, id).id)
    return show(order, text.order).with(labelled(order.warnings))
  }

  /// Amends an own order.
  func amend(
    _ id: String, _ changes: AmendRequest, _ text: DocumentText
  ) async throws(NodeClientError) -> CommandResult {
    if let question {
      let doubts = try await self.doubts { () async throws(NodeClientError) in
        try await self.client.call(API.checkAmendment, id, body: changes)
      }
      guard await isWanted(doubts, "Change it?", question) else { return declined("The order was not changed.") }
    }
    let order = try await client.call(API.amendOrder, id, body: changes)
    return show(order, text.amended).with(warnings(about: order))
  }

  /// What looks like a mistake before it is done. A node of an earlier version cannot tell.
  private func doubts(
    _ check: () async throws(NodeClientError) -> OrderCheckDocument
  ) async throws(NodeClientError) -> [String] {
    do throws(NodeClientError) {
      return try await check().warnings
    } catch {
      guard case .problem(let problem) = error, problem.type == "urn:p2pnode:http" else { throw error }
      return []
    }
  }

  private func isWanted(_ doubts: [String], _ end: String, _ question: (String) async -> Bool) async -> Bool {
    guard !doubts.isEmpty else { return true }
    return await question(doubts.map(TerminalText.clean).joined(separator: "\n") + " " + end)
  }

  private func declined(_ text: String) -> CommandResult { CommandResult(failure: text, isSuccess: false) }

  /// What nobody was asked about.
  private func warnings(about order: OrderDocument) -> [String] {
    question == nil ? labelled(order.warnings) : []
  }

  func labelled(_ warnings: [String]?) -> [String] {
    let label = TextStyle.yellow.apply(to: "warning:", colours: colours && Terminal.showsColours(.error))
    return (warnings ?? []).map { "\(label) \(TerminalText.clean($0))" }
  }
}

extension CommandResult {
  fileprivate func with(_ warnings: [String]) -> CommandResult {
    var result = self
    result.warnings = warnings
    return result
  }
}
