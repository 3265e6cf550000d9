import Accounts
import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Proofs

/// Public records and profiles.
struct RecordRoutes: Sendable {
  let node: NodeRuntime
  let ledger: LedgerRuntime

  func addRoutes(to routes: inout Routes) {
    routes.add(API.ownRecord) { _ in
      await node.document { $0.nodeRecord(of: node.own) }
    }
    routes.add(API.record) { request in
      let other = try await subject(of: request)
      var record = await node.document { $0.nodeRecord(of: other) }
      record.account = await ledger.read { $0.counterparties.contains(other) ? $0.document(of: other) : nil }
      return record
    }
    routes.add(API.ownProfile) { _ in await node.document { $0.profileDocument(of: node.own) } }
    routes.add(API.medianSpeeds) { _ in await node.document { $0.medianSpeeds() } }
    routes.add(API.profile) { request in
      let other = try await subject(of: request)
      await node.fetchProfiles(of: [other])
      await node.waitForProfiles(of: [other])
      return await node.document { $0.profileDocument(of: other) }
    }
    routes.add(API.brokenLeases) { request in
      let other = try await subject(of: request)
      let proofs = await node.read { core, _ in core.brokenLeases(of: other) }
      return proofs.map { BrokenLeaseDocument($0, network: node.genesis.networkID) }
    }
  }

  /// The node in the path, with its feed in memory if this node has it at all.
  private func subject(of request: RouteRequest<some Any>) async throws -> NodeID {
    let subject = try await identifier(request.parameter("node").lowercased())
    await node.recall(subject)
    return subject
  }

  /// An id, or the first digits of one whose feed is live or archived.
  private func identifier(_ text: String) async throws -> NodeID {
    if let id = NodeID(hex: text) { return id }
    let query = try IdentifierQuery("node", text)
    var authors = await node.read { core, _ in core.feeds.authors { _ in true } }
    if let lowest = NodeID(hex: text + String(repeating: "0", count: max(0, 2 * NodeID.byteCount - text.count))) {
      // Two are enough to show that a prefix is ambiguous.
      authors.formUnion(try node.store.archivedAuthors(from: lowest, limit: 2))
    }
    return try query.only(among: authors.sorted(), hint: "a prefix only matches nodes whose feed this node has")
  }
}
