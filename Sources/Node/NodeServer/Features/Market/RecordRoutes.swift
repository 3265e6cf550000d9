import Accounts
import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// Public records.
extension APIServer {
  func addRecordRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.get("records") { _, _ in
      try await json(runtime.read { core, now in DocumentBuilder(core: core, now: now).nodeRecord(of: core.own) })
    }
    api.get("records/:node") { _, context in
      let node = try await node(context)
      var record = await runtime.read { core, now in DocumentBuilder(core: core, now: now).nodeRecord(of: node) }
      record.account = await ledger?.read { $0.counterparties.contains(node) ? $0.document(of: node) : nil }
      return try json(record)
    }
    api.get("records/:node/broken-leases") { _, context in
      let node = try await node(context)
      let proofs = await runtime.read { core, _ in core.brokenLeases(of: node) }
      return try json(proofs.map { BrokenLeaseDocument($0, network: runtime.genesis.networkID) })
    }
  }

  /// The node in the path: an id, or the first digits of one whose feed is known.
  func node(_ context: BasicRequestContext) async throws -> NodeID {
    let text = try context.parameters.require("node").lowercased()
    if let id = NodeID(hex: text) { return id }
    return try await only("node", named: text, hint: "; a prefix only matches nodes whose feed this node has") {
      core, _ in
      core.feeds.sorted.map(\.author)
    }
  }
}
