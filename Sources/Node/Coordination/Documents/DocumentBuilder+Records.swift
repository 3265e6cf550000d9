import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// Public records.
extension DocumentBuilder {
  /// A node's public record.
  package func record(of node: NodeID) -> RecordDocument {
    let record = core.record(of: node)
    let own = record.own
    var document = RecordDocument(settled: record.settled, failed: record.failed)
    document.sinceMs = own.since
    document.failurePercent = record.failurePercent
    document.brokenLeases = record.brokenLeases
    document.brokenPercent = record.brokenPercent
    document.accepts = own.accepts
    document.rejects.orderClosed = own.rejects.orderClosed
    document.rejects.noCapacity = own.rejects.noCapacity
    document.rejects.badTerms = own.rejects.badTerms
    document.rejects.stopping = own.rejects.stopping
    document.rejects.noHold = own.rejects.noHold
    document.expiries = record.expiries
    let attempts = document.settled + document.weightedFailures
    document.reliabilityPermille = attempts == 0 ? nil : 1000 * document.settled / attempts
    document.acceptPercent = record.acceptPercent
    document.proposals = own.proposals
    document.releases = own.releases
    document.releasePercent = record.releasePercent
    document.holdsLapsed = record.holdsLapsed
    document.soldGpuSeconds = own.sold.gpuSeconds
    document.boughtGpuSeconds = own.bought.gpuSeconds
    document.proofs = record.proofs
    return document
  }

  /// A node's public record with its id and its earlier and later keys; of this node also its limits as a newcomer.
  package func nodeRecord(of node: NodeID) -> NodeRecordDocument {
    let isOwn = node == core.own
    var document = NodeRecordDocument(
      node: node.hex, own: isOwn, record: record(of: node), newcomer: isOwn ? newcomer() : nil)
    let predecessors = core.predecessors(of: node).map(\.hex)
    document.predecessors = predecessors.isEmpty ? nil : predecessors
    if let next = core.successor(of: node) {
      document.successor = next.key.hex
      document.handedOverMs = next.time
    }
    return document
  }

  /// This node's limits as a newcomer; nil when it has traded enough.
  package func newcomer() -> NewcomerDocument? {
    core.newcomer(now: now).map {
      NewcomerDocument(
        settled: $0.settled, trades: genesis.limits.newcomerTrades, openGpus: $0.openGPUs,
        maximumGpus: genesis.limits.newcomerGPUs)
    }
  }
}
