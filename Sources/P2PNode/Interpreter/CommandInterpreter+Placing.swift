import NodeAPI
import NodeClient

/// Placing and amending orders: a question before what looks like a mistake, and afterwards what an order has bought.
extension CommandInterpreter {
  func perform(_ command: TradingCommand) async throws(CommandFailure) -> CommandResult {
    switch command {
    case .place(let request): try await onNode(request, place)
    case .offerHardware(let offer): try await onNode(try await complete(offer), place)
    case .amend(let id, let draft): try await amend(id, draft)
    case .cancel(let id): try await onNode(id, cancel)
    }
  }

  /// Completes an offer with the machine's hardware.
  private func complete(_ offer: HardwareOffer) async throws(CommandFailure) -> OrderRequest {
    let network = try await ask { () async throws(NodeClientError) in try await self.network() }
    let machine = await machine(classes: network.gpuClasses)
    do { return try offer.request(from: machine, network: network.gpuClasses) } catch { throw .hardware(error) }
  }

  /// Amends an order. The allowed changes depend on its side, so the order is fetched first.
  private func amend(_ id: String, _ draft: AmendDraft) async throws(CommandFailure) -> CommandResult {
    let order = try await ask { () async throws(NodeClientError) in try await self.client.order(id) }
    let changes: AmendRequest
    do { changes = try draft.request(for: order.side) } catch { throw .line(error) }
    return try await ask { () async throws(NodeClientError) in
      try await self.amend(order.id, changes, try await self.documentText())
    }
  }

  /// Places an order. Of a bid, waits for the trades that it has under way, if somebody is there to read the outcome.
  func place(_ request: OrderRequest, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    if let question {
      let doubts = try await self.doubts { () async throws(NodeClientError) in
        try await self.client.check(request)
      }
      guard await isWanted(doubts, "Place it?", question) else { return declined("The order was not placed.") }
    }
    var order = try await client.place(request)
    let warnings = self.warnings(about: order)
    if let patience, order.side == "bid" {
      let start = ContinuousClock.now
      while order.undecided ?? 0 > 0, .now - start < patience {
        guard (try? await Task.sleep(for: pollInterval)) != nil else { break }
        order = try await client.order(order.id)
      }
      if case .text = format {
        let trades = order.gpusTraded ?? 0 > 0 ? try await client.trades(.mine) : []
        let settled = trades.filter { $0.bid == order.id && $0.state == "settled" }
        var fills: [String] = []
        for trade in settled { fills.append(await fill(trade, text)) }
        return show(order) { text.placed($0, fills: fills) }.with(warnings)
      }
    }
    return show(order, text.order).with(warnings)
  }

  /// Cancels the one order whose id begins with `id`.
  func cancel(_ id: String, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    let order = try await client.cancel(try await client.order(id).id)
    return show(order, text.order).with(labelled(order.warnings))
  }

  /// Amends an own order.
  func amend(
    _ id: String, _ changes: AmendRequest, _ text: DocumentText
  ) async throws(NodeClientError) -> CommandResult {
    if let question {
      let doubts = try await self.doubts { () async throws(NodeClientError) in
        try await self.client.check(id, changes)
      }
      guard await isWanted(doubts, "Change it?", question) else { return declined("The order was not changed.") }
    }
    let order = try await client.amend(id, changes)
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
