import CommandSupport
import Commands
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeFiles
import NodeServer

/// `p2pnode export`.
extension CommandInterpreter {
  /// The node's settled trades in a span of time, with their receipts and charges.
  ///
  /// - Parameter offline: the directory of a stopped node whose store is to be read; nil asks the running node.
  func export(from: Timestamp?, to: Timestamp?, offline: String?, isGerman: Bool = false, namesTokens: Bool = false)
    async -> CommandResult
  {
    var export: TradeExport
    do {
      if let offline {
        let network = try DataDirectory(path: offline).genesis().networkID
        let stored = try OfflineReceipts.read(dataDirectory: offline)
        export = TradeExport(
          of: stored.keys[0].hex, predecessors: stored.keys.dropFirst().map(\.hex), network: network.hex,
          receipts: stored.receipts, from: from, to: to)
        export.add(stored.charges(now: clock()))
      } else {
        let status = try await client.call(API.status)
        let period = ["from_ms": from, "to_ms": to].compactMapValues { $0.map { max(.zero, $0).description } }
        export = TradeExport(
          of: status.node, predecessors: status.predecessors ?? [], network: status.network,
          receipts: try await client.receipts(.mine, filter: period), from: from, to: to)
        if !export.trades.isEmpty { export.add(try await client.charges()) }
        if namesTokens { export.attribute(to: try await client.call(API.tokenPurchases)) }
      }
    } catch let error as NodeClientError {
      return failure(error)
    } catch {
      return failure(kind: "offline", title: "Could not read the database", status: 503, detail: "\(error)")
    }
    return show(export) { $0.csv(isGerman: isGerman) }
  }
}
