import Accounts
import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto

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

  /// The node in the path: an id, or the first digits of one whose feed is known.
  private func subject(of request: RouteRequest<some Any>) async throws -> NodeID {
    let text = try request.parameter("node").lowercased()
    if let id = NodeID(hex: text) { return id }
    let authors = await node.read { core, _ in core.feeds.sorted.map(\.author) }
    return try IdentifierQuery("node", text).only(
      among: authors, hint: "a prefix only matches nodes whose feed this node has")
  }
}
