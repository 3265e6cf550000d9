import CommandSupport
import Market
import NodeAPI
import NodeClient
import NodeConsole

/// A bid trades with single offers only, so `bid` first buys the chains that its quote has.
extension CommandInterpreter {
  func placeWithChains(_ request: OrderRequest) async throws -> CommandResult {
    let chains = await chains(for: request)
    guard !chains.isEmpty else { return try await placeSoonest(request) }
    let text = try await documentText()
    let currency = try await network().currency
    let facts = chains.flatMap { [text.chain($0)] + [$0.commitmentNote(currency: currency)].compactMap(\.self) }
    var warnings = chains.creditWarnings + chains.deliveryWarnings
    warnings += try await doubts(from: APIRequest(API.checkOrder, body: request)).filter { !warnings.contains($0) }
    if let question, await !question((facts + warnings + ["Buy it?"]).map(TerminalText.clean).joined(separator: "\n")) {
      return .declined("The order was not placed.")
    }
    if question != nil { warnings = [] }

    var rest = request
    var bought: [LeaseDocument] = []
    for chain in chains {
      let outcome = try await client.buy(PurchaseOrder(chain, for: request))
      guard let first = outcome.leases.first else {
        warnings.append("the adjacent offers were not bought: \(outcome.reason ?? "they are gone")")
        continue
      }
      bought += [first] + (outcome.laterLeases ?? [])
      rest.narrow(toRestOf: chain)
    }
    return try await show(bought, placing: rest, text).with(labelled(warnings))
  }

  /// If the node cannot quote the bid, placing it says why.
  private func chains(for request: OrderRequest) async -> [QuoteDocument.Piece] {
    guard request.side == .bid, request.postOnly != true else { return [] }
    var question = QuoteRequest(for: request, priceMicros: request.priceMicros)
    question.chains = true
    guard let quote = try? await client.call(API.quote, body: question) else { return [] }
    return (request.namesTime ? quote.cheapest : quote.soonest).pieces.filter { $0.parts != nil }
  }

  /// A script gets one order, as from any bid. It names the others.
  private func show(_ bought: [LeaseDocument], placing rest: OrderRequest, _ text: DocumentText) async throws
    -> CommandResult
  {
    var ids = bought.compactMap(\.bid)
    if rest.gpus > 0 { ids.insert(try await placeAndFollow(rest).id, at: 0) }
    var order = try await client.call(API.order, ids[0])
    order.placedWith = ids.count > 1 ? Array(ids.dropFirst()) : nil
    var fills: [String] = []
    let trades = try await client.trades(.mine).filter { ids.contains($0.bid) && $0.state == .settled }
    for trade in trades.sorted(by: { $0.startMs < $1.startMs }) { fills.append(await fill(trade, text)) }
    return show(order) {
      $0.state != .filled && rest.gpus > 0 ? text.placed($0, fills: fills) : fills.joined(separator: "\n")
    }
  }
}

extension OrderRequest {
  var namesTime: Bool { startMs != nil || endMs != nil || withinMs != nil }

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
