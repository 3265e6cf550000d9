import Keeping
import Market
import NodeAPI
import NodeCrypto
import TestIdentifiers

/// A keeper's core with a folder, a lease and a machine, in virtual time. Files are counted as versions of one checkpoint.
struct SimulatedKeeper {
  static let minute: TimeSpan = 60_000

  var lease = LeaseDocument(
    id: "first", host: "lease-1", role: .renter, counterparty: "provider", state: .ready, gpuClass: "h100", gpus: 1,
    startMs: 0, endMs: .zero + 120 * minute, priceMicros: 1, totalMicros: 2, currency: "USD")
  var latestRental: TradeID = "first"
  var requests: Set<KeeperRequest> = []
  var savedEpoch = 1000
  var machineEpoch = 0
  var hasMarker = false
  var transferFailure: String?
  var isDiskFull = false
  /// Whether the machine has an earlier rental's disk, whose last save has failed.
  var hasUnsavedDisk = false
  var restoreMs: TimeSpan = 0
  /// After so many more effects, the keeper is killed and another starts.
  var effectsUntilCrash: Int?
  private(set) var time: Timestamp = 0
  private(set) var stored = WorkspaceStatus(rental: "first")
  private(set) var transfers: [WorkspaceTransfer] = []
  private(set) var nodeCalls = 0
  private var core = KeeperCore(WorkspaceStatus(rental: "first"))

  /// Whether the start command runs, and writes a newer checkpoint at each tick.
  var isTraining = false

  var trouble: String? { stored.trouble(now: .init(time)) }

  mutating func run(seconds: Int64) {
    for _ in 0..<2 * seconds {
      time += 500
      if time >= lease.endMs, !lease.isOver { endLease() }
      if isTraining, hasMarker, !lease.isOver { machineEpoch += 1 }
      if !core.isFinished { tick() }
    }
  }

  /// The folder then says that nothing has happened yet.
  mutating func loseStatus() { stored = WorkspaceStatus(rental: "first") }

  /// The workspace is attached to a machine that is in use.
  mutating func adopt() {
    stored = WorkspaceStatus(rental: "first", isAdopted: true, stored: nil)
    core = KeeperCore(stored)
  }

  /// The renter has named no workspace, so nothing waits for the files.
  mutating func beAutomatic() {
    stored = WorkspaceStatus(rental: "first", isAutomatic: true, stored: nil)
    core = KeeperCore(stored)
    savedEpoch = 0
  }

  mutating func endLease() {
    lease.state = .ended
    lease.fetchEndMs = time + 60 * Self.minute
  }

  private mutating func tick() {
    var events: [KeeperEvent] = [.tick]
    while !events.isEmpty {
      var effects: [KeeperEffect] = []
      core.handle(events.removeFirst(), now: .init(time), into: &effects)
      for effect in effects {
        if let result = perform(effect) { events.append(result) }
        effectsUntilCrash = effectsUntilCrash.map { $0 - 1 }
        guard effectsUntilCrash == 0 else { continue }
        core = KeeperCore(stored)
        return
      }
    }
  }

  private mutating func perform(_ effect: KeeperEffect) -> KeeperEvent? {
    switch effect {
    case .readFolder: return .folder(latestRental: latestRental, status: stored, requests: requests)
    case .readLease:
      nodeCalls += 1
      return .lease(lease)
    case .store(let status):
      guard !isDiskFull else { return .failed(effect, reason: "no space") }
      stored = status
    case .transfer(let transfer, let lease):
      transfers.append(transfer)
      return .transferred(transfer, lease, outcome(of: transfer), durationMs: transfer == .restore ? restoreMs : 0)
    case .endLease: endLease()
    case .forget(let request): requests.remove(request)
    }
    return nil
  }

  private mutating func outcome(of transfer: WorkspaceTransfer) -> WorkspaceTransfer.Outcome {
    if let transferFailure { return .failed(transferFailure) }
    switch transfer {
    case .restore where hasUnsavedDisk && !hasMarker: return .unsavedWork
    case .restore: if !hasMarker { machineEpoch = savedEpoch }
    case .refill: machineEpoch = max(machineEpoch, savedEpoch)
    case .save, .rescue:
      guard hasMarker || transfer == .rescue else { return .unmarked }
      guard !isDiskFull else { return .failed("no space") }
      savedEpoch = machineEpoch
      return .done
    }
    hasMarker = true
    return .done
  }
}
