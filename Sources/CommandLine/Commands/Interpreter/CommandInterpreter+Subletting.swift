import CommandSupport
import Market
import NodeAPI
import NodeClient
import NodeConsole

/// `resell` for hours without a worker, which their holder sells with offers of its own.
extension CommandInterpreter {
  /// The holdings of a rental that is delivered by hand; empty for any other.
  func holdingsByHand(ofRental name: String) async throws -> [HoldingDocument] {
    let rental = try await client.rental(named: name)
    guard rental.current.byHand else { return [] }
    let ids = rental.leases(from: name)
    return try await client.call(API.holdings).filter { ids.map(\.hex).contains($0.lease) && $0.subletting != nil }
  }

  func sublet(_ holdings: [HoldingDocument], as asked: ClaimRequest, _ text: DocumentText) async throws -> CommandResult
  {
    let priceMicros = asked.askMicros ?? 0
    let namesOnlyPrice = asked.gpus == nil && asked.startMs == nil && asked.endMs == nil
    let repriced = namesOnlyPrice ? holdings.flatMap { $0.subletting?.offers ?? [] } : []
    let offers = repriced.isEmpty ? holdings.flatMap { Self.offers(from: $0, as: asked, nowMs: now) } : []
    guard !offers.isEmpty || !repriced.isEmpty else {
      let detail = "you hold none of those hours that are not resold or on sale already; see `holdings`"
      return failure(kind: "not-now", title: "Nothing can be resold", status: 409, detail: detail)
    }
    var warnings: [String] = []
    for offer in offers { warnings += try await client.call(API.checkOrder, body: offer).warnings }
    let duties = "You still owe the provider. You bill your buyer, and pass the login on to it."
    guard await isWanted(despite: warnings + [duties], "Put it on sale?") else {
      return .declined("Nothing was offered.")
    }

    var change = AmendRequest()
    change.priceMicros = priceMicros
    var placed: [OrderDocument] = []
    for id in repriced { placed.append(try await client.call(API.amendOrder, id, body: change)) }
    for offer in offers { placed.append(try await client.place(offer)) }
    return show(placed) { ($0.map(text.order) + [duties]).joined(separator: "\n") }
      .with(question == nil ? labelled(warnings) : [])
  }

  func withdrawSublets(_ offers: [String], _ text: DocumentText) async throws -> CommandResult {
    var cancelled: [OrderDocument] = []
    for id in offers { cancelled.append(try await client.call(API.cancelOrder, id)) }
    return show(cancelled) { $0.map(text.order).joined(separator: "\n") }
  }

  /// The node refuses an offer for more GPUs than are free.
  private static func offers(from holding: HoldingDocument, as asked: ClaimRequest, nowMs: Timestamp) -> [OrderRequest]
  {
    let namesHours = asked.gpus != nil && (asked.startMs != nil || asked.endMs != nil)
    return (namesHours ? [holding.block] : holding.subletting?.free ?? []).compactMap { block in
      let startMs = max(block.startMs, asked.startMs ?? 0)
      let endMs = min(block.endMs, asked.endMs ?? .never)
      guard max(startMs, nowMs) < endMs else { return nil }
      var offer = OrderRequest(
        side: .offer, gpuClasses: [holding.gpuClass], gpus: asked.gpus ?? block.gpus, priceMicros: asked.askMicros ?? 0)
      offer.startMs = startMs > nowMs ? startMs : nil
      offer.endMs = endMs
      offer.resells = holding.lease
      return offer
    }
  }
}
