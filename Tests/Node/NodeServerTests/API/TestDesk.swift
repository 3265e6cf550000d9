import Market
import NodeAPI
import NodeCrypto
import Purchasing
import Synchronization
import TestIdentifiers
import WorkerProtocol

@testable import NodeServer

/// Leases that change when they are told to.
final class TestDesk: LeaseDesk {
  let all = Mutex<[LeaseDocument]>([])

  /// A lease of an hour, `hours` after the epoch.
  static func lease(_ digits: String, _ state: LeaseDocument.State, hours: Int64) -> LeaseDocument {
    LeaseDocument(
      id: TradeID(digits), host: "lease-\(digits)", role: .renter,
      counterparty: NodeID(String(repeating: "1", count: 64)), state: state, gpuClass: "h100-sxm-80g", gpus: 1,
      startMs: .zero + .hour * hours, endMs: .zero + .hour * (hours + 1), priceMicros: 1, totalMicros: 1,
      currency: "USD")
  }

  func leases(matching digits: String) async -> [LeaseDocument] {
    all.withLock { $0.filter { $0.id.hex.hasPrefix(digits) } }
  }

  func leases(_ ids: [TradeID]) async -> [LeaseDocument] {
    all.withLock { all in ids.compactMap { id in all.first { $0.id == id } } }
  }

  func listedLeases(onlyLive: Bool) async -> [TradeID] {
    all.withLock { $0.sorted { ($0.startMs, $0.id) < ($1.startMs, $1.id) }.map(\.id) }
  }

  private func change(
    _ id: TradeID, _ body: (inout LeaseDocument) -> Void
  ) throws(LeaseRefusal) -> LeaseDocument {
    let result = all.withLock { leases -> Result<LeaseDocument, LeaseRefusal> in
      guard let index = leases.firstIndex(where: { $0.id == id }) else { return .failure(.unknown(id)) }
      guard !leases[index].isOver else { return .failure(.over(id)) }
      body(&leases[index])
      return .success(leases[index])
    }
    return try result.get()
  }

  func setUp(_ lease: TradeID, _ setup: LeaseSetupDocument) async throws(LeaseRefusal) -> LeaseDocument {
    try change(lease) { $0.setup = setup }
  }

  func end(_ lease: TradeID, as request: LeaseNote) async throws(LeaseRefusal) -> LeaseDocument {
    try change(lease) { ($0.state, $0.reason) = (.ended, request.note ?? "") }
  }

  func erase(_ lease: TradeID) async throws(LeaseRefusal) -> LeaseDocument {
    try change(lease) { $0.areFilesGone = true }
  }

  func forgottenLease(named digits: String) async -> LeaseDocument? { nil }

  func endingPlan(from lease: TradeID, countsEarlierLeases: Bool) async throws(LeaseRefusal) -> EndingPlan {
    guard let known = await leases(matching: lease.hex).first else { throw .unknown(lease) }
    return EndingPlan(for: known, extensions: [], nowMs: known.startMs)
  }

  func log(of lease: TradeID, limit: Int) async throws(LeaseRefusal) -> [UInt8] {
    guard lease.hex.hasPrefix("52c1") else { throw .notNow("there is no log") }
    return Array("a line\n".utf8.suffix(limit))
  }

  func report(_ lease: TradeID, note: String) async throws(LeaseRefusal) -> LeaseDocument {
    try change(lease) { $0.reason = note }
  }

  func check(_ lease: TradeID) async throws(LeaseRefusal) -> LeaseCheckDocument { throw .notNow("there is no machine") }

  func sign(_ lease: TradeID, upTo micros: Int64) async throws(LeaseRefusal) -> LeaseDocument {
    throw .rentersOnly(lease)
  }

  func load(of lease: TradeID) async throws(LeaseRefusal) -> [GPULoadDocument] { throw .notNow("there is no machine") }

}

struct DeskFeature: NodeFeature {
  let routes: LeaseRoutes

  func addRoutes(to all: inout Routes) { routes.addRoutes(to: &all) }

  func makeEventSource() async -> (any EventSource)? {
    DocumentEvents<LeaseDocument>(.leases) { _ in
      Dictionary(uniqueKeysWithValues: await routes.desk.leases(matching: "").map { ($0.id.hex, $0) })
    }
  }
}
