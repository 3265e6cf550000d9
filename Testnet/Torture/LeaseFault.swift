import Foundation
import NodeAPI
import NodeProcesses

/// What leases are put through.
enum LeaseFault: CaseIterable {
  /// `kill -9` of one node, of both, or of the worker.
  case provider, renter, bothNodes, worker
  /// `kill -9` of the engine's commands under way and of its monitor of each container.
  case engine
  /// No packet passes between the nodes.
  case split
  /// The provider's machine is an hour ahead, which is past the leases' ends, and the renter's an hour behind.
  case clocks
  /// A node's disk is full.
  case providersDisk, rentersDisk
  /// Node, worker and containers die at once, and nothing stays mounted.
  case restart

  /// Whether containers may have to start again, with their files.
  var stopsContainers: Bool { self == .engine || self == .restart }
}

extension LeaseBatch {
  /// Long enough for every timer of node and worker that runs once a second.
  private static let broken = Duration.seconds(3)

  /// Brings a fault about, and ends it.
  func suffer(_ fault: LeaseFault) async throws {
    switch fault {
    case .provider: try await killAndStart([provider])
    case .renter: try await killAndStart([renter])
    case .bothNodes: try await killAndStart([provider, renter])
    case .worker:
      await worker.kill()
      try await startWorker()
    case .engine:
      for process in try await worker.containerProcesses(".State.ConmonPid") + workersChildren() {
        kill(process, SIGKILL)
      }
    case .split:
      let rules =
        "add table inet split; add chain inet split entering { type filter hook input priority 0; policy drop; }"
      try await ChildProcess.run(inNetwork + ["nft", rules])
      try await expect("the nodes give each other up") { try await renter.client.call(API.status).peers == 0 }
      try await ChildProcess.run(inNetwork + ["nft", "delete table inet split"])
    case .clocks:
      try provider.machine?.setClock(offset: .seconds(3600))
      try renter.machine?.setClock(offset: .seconds(-3600))
      try await repairLater()
    case .providersDisk, .rentersDisk:
      try (fault == .providersDisk ? provider : renter).machine?.fill()
      try await repairLater()
    case .restart: try await restartMachine()
    }
  }

  private func killAndStart(_ members: [Member]) async throws {
    for member in members { await member.kill() }
    try await start(members)
  }

  private func repairLater() async throws {
    try await Task.sleep(for: Self.broken)
    for member in [provider, renter] { try member.machine?.repair() }
  }

  private func workersChildren() async -> [Int32] {
    guard let parent = worker.identifier else { return [] }
    let text = (try? await ChildProcess.run(["pgrep", "--parent", "\(parent)"])) ?? ""
    return text.split(separator: "\n").compactMap { Int32($0) }
  }

  private func restartMachine() async throws {
    await worker.kill()
    await provider.kill()
    try await expect("the machine is off") {
      for process in leaseProcesses() { kill(process, SIGKILL) }
      let mounts = try await ChildProcess.run(["findmnt", "--raw", "--output", "TARGET"]).split(separator: "\n")
        .filter { $0.hasPrefix(worker.storage + "/") }
      for mount in mounts.reversed() { umount2(String(mount), 0) }
      return mounts.isEmpty && leaseProcesses().isEmpty
    }
    try await startWorker()
    try await start([provider])
  }
}
