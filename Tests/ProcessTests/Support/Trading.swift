import Market
import NodeAPI
import NodeCrypto
import Testing

extension OrderRequest {
  private static let hour: TimeSpan = 3_600_000

  /// An offer of H100 for the hours that begin now.
  static func offer(gpus: Int64, priceMicros: Int64, hours: Int64 = 1) -> OrderRequest {
    var request = OrderRequest(side: .offer, gpuClasses: ["h100-sxm-80g"], gpus: gpus, priceMicros: priceMicros)
    request.durationMs = hours * hour
    return request
  }

  /// A bid for H100 during ten minutes of the next hour.
  static func bid(gpus: Int64, priceMicros: Int64) -> OrderRequest {
    var request = OrderRequest(side: .bid, gpuClasses: ["h100-sxm-80g"], gpus: gpus, priceMicros: priceMicros)
    request.durationMs = 600_000
    request.withinMs = hour
    return request
  }
}

/// Waits until no trade is undecided on any of the nodes, and all have the same book and have caught up on entries.
///
/// In the first two formats, a node with an open order publishes a tick every second. On a busy machine one of those is
/// always on its way, so the nodes' counts may never be equal. Instead, each has to reach the highest count seen when
/// their books first agreed.
///
/// - Parameter trades: the fewest settled trades to wait for.
/// - Returns: the statuses at that moment, in the order of the nodes.
@discardableResult
func agreement(of nodes: [TestNode], trades: Int = 0) async throws -> [StatusDocument] {
  let names = nodes.map(\.name).joined(separator: ", ")
  var agreed: (contents: Set<String>, entries: Int64)?
  return try await eventually("\(names) agree on \(trades) trades or more", within: .seconds(90)) {
    var statuses: [StatusDocument] = []
    for node in nodes { statuses.append(try await node.client.call(API.status)) }
    let isSettled = statuses.allSatisfy { $0.state == .running && $0.undecided == 0 && $0.trades >= trades }
    let contents = Set(statuses.map { "\($0.bookDigest ?? $0.node) \($0.trades)" })
    guard isSettled, contents.count == 1 else {
      agreed = nil
      throw Disagreement(statuses: statuses)
    }
    let mostEntries = statuses.map(\.entries).max() ?? 0
    if agreed?.contents != contents { agreed = (contents, mostEntries) }
    // The counts fall when a feed is pruned or frozen.
    let wantedEntries = min(agreed?.entries ?? 0, mostEntries)
    guard statuses.allSatisfy({ $0.entries >= wantedEntries }) else { throw Disagreement(statuses: statuses) }
    return statuses
  }
}

/// What the nodes last reported, for the message of a timeout.
private struct Disagreement: Error, CustomStringConvertible {
  let statuses: [StatusDocument]

  var description: String {
    let lines = statuses.map { status in
      "\(status.state), book \(status.bookDigest?.prefix(8) ?? "-"), \(status.entries) entries, \(status.trades) trades, "
        + "\(status.undecided) undecided, \(status.peers) peers"
    }
    return lines.joined(separator: "; ")
  }
}

/// Checks nodes that agree: both sides of each trade must have the same, valid receipt.
///
/// - Returns: the settled trades.
@discardableResult
func checkReceipts(of nodes: [TestNode]) async throws -> [TradeDocument] {
  var receipts: [String: [String: ReceiptDocument]] = [:]
  for node in nodes {
    let own = try await node.client.call(API.status).node
    for receipt in try await node.client.receipts(.mine) {
      #expect(try receipt.verify().trade.hex == receipt.decoded.trade)
      receipts[own, default: [:]][receipt.decoded.trade] = receipt
    }
  }
  let trades = try await nodes[0].client.trades(.all).filter { $0.state == .settled }
  for trade in trades {
    let sold = receipts[trade.provider.hex]?[trade.id.hex]
    #expect(sold != nil, "the provider has no receipt of \(trade.id)")
    #expect(sold == receipts[trade.buyer.hex]?[trade.id.hex], "the two sides' receipts of \(trade.id) differ")
  }
  for (node, held) in receipts {
    let named = Set(trades.filter { $0.provider.hex == node || $0.buyer.hex == node }.map(\.id.hex))
    #expect(Set(held.keys) == named, "\(node) has receipts of other trades than its own")
  }
  return trades
}
