import Coordination
import NodeAPI

/// Shows what every node knows: the book, trades, prices, public records and peers.
struct MarketFeature: NodeFeature {
  let node: NodeRuntime
  let ledger: LedgerRuntime
  let gate: CatchUpGate
  let spotIndex = SpotIndexSource()

  func addRoutes(to routes: inout Routes) {
    BookRoutes(node: node).addRoutes(to: &routes)
    TradeRoutes(node: node, ledger: ledger).addRoutes(to: &routes)
    PriceRoutes(node: node, spotIndex: spotIndex).addRoutes(to: &routes)
    RecordRoutes(node: node, ledger: ledger).addRoutes(to: &routes)
    routes.add(API.network) { _ in await node.document { $0.network() } }
    routes.add(API.names) { _ in
      let profiles = await node.read { core, _ in
        core.board.sortedSubjects.filter { !core.isOwn($0) }.map { (node: $0, bulletin: core.board.profile(of: $0)) }
      }
      // Decoding thousands of profiles must not hold up the writer.
      return profiles.compactMap { node, bulletin in
        bulletin?.signedProfile?.profile.name.map { NodeNameDocument(node: node.hex, name: $0) }
      }
    }
    routes.add(API.peers) { _ in await node.peerDocuments() }
  }

  func addStatus(to status: inout StatusDocument) async {
    status.unknownClasses = await node.document { $0.unknownClasses() }
    status.unknownOrders = await node.document { $0.unknownOrders() }
    status.catchUp = await gate.progress
    status.newKeys = await node.newKeys
  }

  func makeEventSource() async -> (any EventSource)? { await EventCollector(node: node) }
}

extension NodeRuntime {
  func document<Document: Sendable>(_ build: @Sendable (DocumentBuilder) throws -> Document) rethrows -> Document {
    try build(documentBuilder)
  }

  var documentBuilder: DocumentBuilder { DocumentBuilder(core: core, now: clock.now) { [labels] in labels[$0]?.tag } }

  func peerDocuments() -> [PeerDocument] {
    let digest = bookDigest()
    return document { $0.peers(bookDigest: digest) }
  }
}
