import Market
import NodeAPI
import NodeClient
import NodeCrypto
import SampleDocuments
import TestIdentifiers
import WorkerProtocol

extension FakeNode {
  func lease(_ id: String) async throws(NodeClientError) -> LeaseDocument {
    let found = try answer("lease \(id)") { state -> LeaseDocument? in
      state.leases.count > 1 ? state.leases.removeFirst() : state.leases.first
    }
    guard let found, found.id.hex.hasPrefix(id) else {
      throw .problem(.init(type: "urn:p2pnode:not-found", title: "Not found", status: 404, detail: "no lease \(id)"))
    }
    return found
  }

  func setUp(_ id: String, _ setup: LeaseSetupDocument) async throws(NodeClientError) -> LeaseDocument {
    var lease = try await lease(id)
    lease.setup = setup
    let changed = lease
    return try answer("setup \(id)") { state in
      state.setups.append(setup)
      return changed
    }
  }

  func end(_ id: String, note: String?) async throws(NodeClientError) -> LeaseDocument {
    var lease = try await lease(id)
    (lease.state, lease.reason) = (.ended, note)
    let ended = lease
    return try answer("end \(id)") { state in
      state.leases = [ended]
      return ended
    }
  }

  func report(_ id: String, note: String) async throws(NodeClientError) -> LeaseDocument {
    let lease = try await lease(id)
    return try answer("report \(note)") { _ in lease }
  }

  func log(ofLease id: String) async throws(NodeClientError) -> String {
    try answer("log \(id)") { _ in "epoch\t1\r\n\u{1B}[31mred\n" }
  }

  func check(lease id: String) async throws(NodeClientError) -> LeaseCheckDocument {
    try answer("check \(id)") { _ in LeaseCheckDocument(problem: "1 GPUs; bought: 4") }
  }

  func load(ofLease id: String) async throws(NodeClientError) -> [GPULoadDocument] {
    try answer("load \(id)") { _ in [GPULoadDocument(id: "GPU-1", loadPercent: 87)] }
  }

  static func rental(of lease: LeaseDocument) -> RentalDocument { RentalDocument(of: lease, nowMs: noon) }

}
