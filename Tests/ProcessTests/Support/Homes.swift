import Foundation
import Market
import NodeAPI
import NodeClient
import NodeProcesses
import Testing

/// A provider and a renter behind a router each, and the market's server.
struct Homes {
  let lab: NATLab
  let server: TestNode
  let rental: RentalScene

  var provider: TestNode { rental.provider }
  var renter: TestNode { rental.renter }

  /// Starts the worker, but no node.
  static func with(_ lab: NATLab, _ body: (Homes) async throws -> Void) async throws {
    defer { lab.remove() }
    try await TestMarket.with { market in
      let provider = try market.node("provider")
      let worker = try WorkerProcess(
        executable: NodeBinary.path, directory: provider.directory, image: await WorkerProcess.makeImage(),
        gpus: WorkerProcess.standIns(2), options: ["--disk", "2"])
      let rental = RentalScene(
        market: market, provider: provider, renter: try market.node("renter"), worker: worker, price: 2)
      do {
        try await worker.start()
        try await body(Homes(lab: lab, server: try market.node("server"), rental: rental))
      } catch {
        Issue.record(error, "\(market.nodes.map { $0.logTail() }.joined(separator: "\n\n"))")
      }
      #expect(await worker.stop() == nil)
    }
  }

  func startMembers(servers: [NATLab.Host] = [.server(0)]) async throws {
    try await provider.start(on: .home(0), in: lab, peers: servers, options: ["--worker", rental.worker.socket])
    try await renter.start(on: .home(1), in: lab, peers: servers)
    try await eventually("the renter runs") { try await renter.client.call(API.status).state == .running }
  }

  @discardableResult
  func startAndOffer(servers: [NATLab.Host] = [.server(0)]) async throws -> OrderDocument {
    try await server.start(on: .server(0), in: lab)
    try await startMembers(servers: servers)
    return try await eventually("the provider offers") {
      try await provider.document("offer", "2 h100-sxm-80g at 2 for 2h")
    }
  }

  /// Gives the server 1 GB a month, of which it has relayed so much.
  func limitServer(usedMegabytes: Int) throws {
    try server.configure("relay: {gb_per_month: 1}\n")
    let month = Month(of: Timestamp(Date()))
    let usage = #"{"version": 1, "month": "\#(month)", "bytes": \#(usedMegabytes * 1_000_000)}"#
    try usage.write(toFile: server.file("relayed.json"), atomically: true, encoding: .utf8)
  }

  /// Waits until a plan, which may have an obstacle, shows a kind of path.
  @discardableResult
  func plan(showing kind: PathDocument.Kind) async throws -> PurchasePlan {
    let request = PurchaseRequest(
      machines: [MachineRequest(gpuClasses: ["h100-sxm-80g"], gpus: 1)], durationMs: 600_000)
    return try await eventually("a plan shows the path as \(kind)", within: .seconds(120)) {
      let found = try await renter.client.call(API.planPurchase, body: request)
      return (found.plans + found.skipped).first { $0.quote.path?.kind == kind }
    }
  }

  func relayedBytes() async throws -> Int64 {
    try #require(try await server.client.call(API.status).relaying).monthBytes
  }

  func rentWorkspace() async throws -> LeaseDocument {
    try await rental.rent("h100-sxm-80g", "--for", "30m", "--workspace", "work")
  }

  /// Writes a file that does not compress, and returns its checksum.
  func write(_ bytes: Int, in lease: LeaseDocument) async throws -> String {
    try await rental.shell(lease, "head -c \(bytes) /dev/urandom | tee /workspace/data | cksum")
  }

  func savedChecksum() async throws -> String {
    try await FinishedCommand.run("/bin/sh", ["-c", #"cksum < "$0""#, renter.file("workspaces/work/files/data")]).output
  }

  /// Saves a new file, and returns the part of it that has crossed the server.
  func relayedShare(ofSaving bytes: Int, in lease: LeaseDocument) async throws -> Double {
    let checksum = try await write(bytes, in: lease)
    let before = try await relayedBytes()
    let save = try await FinishedCommand.run(
      NodeBinary.path, ["workspace", "work", "save", "--data", renter.directory], within: .seconds(300))
    #expect(try await savedChecksum() == checksum, "\(save)")
    return Double(try await relayedBytes() - before) / Double(bytes)
  }
}
