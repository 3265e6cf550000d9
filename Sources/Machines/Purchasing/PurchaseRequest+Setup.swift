import Market
import NodeAPI
import WorkerProtocol

/// Why a request for a purchase is refused.
package struct PurchaseRequestError: Error, CustomStringConvertible {
  package let description: String

  fileprivate init(_ description: String) { self.description = description }
}

extension PurchaseRequest {
  private static let mostKindsOfMachine = 256
  private static let longestWorkMs: TimeSpan = 3650 * 86_400_000
  private static let mostMicros: Int64 = 1 << 50
  private static let mostDataBytes: Int64 = 1 << 50

  package var machineCount: Int64 { count ?? 1 }

  /// Refuses what no offer could satisfy, and figures that are too large to calculate with.
  package func check(in genesis: Genesis) throws(PurchaseRequestError) {
    func require<Value>(_ name: String, _ value: Value?, in allowed: ClosedRange<Value>) throws(PurchaseRequestError) {
      guard let value, !allowed.contains(value) else { return }
      throw PurchaseRequestError("\(name) is \(value); allowed: \(allowed.lowerBound) to \(allowed.upperBound)")
    }
    guard (machines == nil) != (extends == nil) else { throw PurchaseRequestError("set either machines or extends") }
    let hasSetup = command != nil || environment != nil || group != nil || workspace != nil || stopIdleMs != nil
    guard extends == nil || !hasSetup else {
      throw PurchaseRequestError("an extension keeps its lease's command, environment, group, idle limit and workspace")
    }
    guard environment?[KeptDisk.variable] == nil else {
      throw PurchaseRequestError("only your node can set \(KeptDisk.variable)")
    }
    guard workspace == nil || machineCount == 1 else { throw PurchaseRequestError("a workspace is for one machine") }
    guard keptDisk == nil || (extends == nil && workspace == nil && machineCount == 1) else {
      throw PurchaseRequestError("kept_disk is for one new machine without a workspace")
    }
    guard atMostMicros == nil || (extends == nil && machineCount == 1) else {
      throw PurchaseRequestError("at_most_micros is for one new machine")
    }
    try require("at_most_micros", atMostMicros, in: 1...Self.mostMicros)
    try require("duration_ms", durationMs, in: 1...Self.longestWorkMs)
    try require("work_ms", workMs, in: 1...Self.longestWorkMs)
    try require("stop_idle_ms", stopIdleMs, in: IdleLimit.allowedMs)
    try require("count", count, in: 1...OrderRequest.maximumMachines)
    try require("the number of machines", machines.map { Int64($0.count) }, in: 1...Int64(Self.mostKindsOfMachine))
    for (index, machine) in (machines ?? []).enumerated() {
      try require("gpus", machine.gpus, in: 1...Int64(genesis.limits.gpusPerOrder))
      try require("data_bytes", machine.dataBytes, in: 0...Self.mostDataBytes)
      if let unknown = machine.gpuClasses.first(where: { genesis.gpuClass(named: $0) == nil }) {
        throw PurchaseRequestError("GPU class is \"\(unknown.excerpt)\"; allowed: a class that `classes` lists")
      }
      do { try setup(ofChoice: index).check() } catch { throw PurchaseRequestError("\(error)") }
    }
  }

  /// Whether its files are saved although it names no workspace.
  package var getsAutomaticWorkspace: Bool { extends == nil && workspace == nil && savesFiles != false }

  /// What a new lease runs, apart from its keys.
  package func setup(ofChoice index: Int) -> LeaseSetupDocument {
    var setup = LeaseSetupDocument(image: machines?[index].image, command: command, environment: environment)
    setup.group = group
    if let stopIdleMs { setup.idleLimitMs = stopIdleMs }
    return setup
  }

  /// The request for another rental like this one, at any provider.
  package var forResuming: PurchaseRequest {
    var request = self
    request.provider = nil
    request.near = near ?? region
    request.region = nil
    request.priceMicros = nil
    request.environment = LeaseSetupDocument(environment: environment).rememberedEnvironment
    request.partialMarket = false
    request.count = nil
    request.keptDisk = nil
    request.startsNow = false
    request.atMostMicros = nil
    request.durationMs = forRanking.durationMs
    for index in (machines ?? []).indices { request.machines?[index].interruptible = false }
    return request
  }
}
