import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import WorkerProtocol

/// This machine as its worker describes it: its GPUs with the class of each, and what it can sell.
struct WorkerMachine: Sendable {
  /// What the machine can sell.
  struct Sellable: Equatable, Sendable {
    /// The GPUs of each class that are not withheld; nil until the worker has reported them.
    var gpus: [GPUClassIndex: Int64]?
    var availability = MachineAvailability()
  }

  private let genesis: Genesis
  let classes: [NetworkDocument.GPUClassDocument]
  /// All of them, free or not.
  private var gpus: [LeasedGPUDocument] = []
  private(set) var idsByClass: [String: [String]] = [:]
  private(set) var gpusWithoutClass: [LeasedGPUDocument] = []
  /// The last status; nil before the first report, and from an older worker.
  private(set) var status: MachineStatus?
  /// What leases get. It outlasts a restart of the worker, which reports it only after its first check.
  private(set) var specification: MachineSpecification?
  /// Whether the worker is too old to report a specification.
  private(set) var isUnmeasured = false
  /// Nil without a worker.
  var health: MachineHealth?

  /// Whether the worker has said what there is.
  private(set) var isKnown = false
  /// What each GPU did at the last report.
  var uses: [GPUUseDocument] = []

  init(_ genesis: Genesis, health: MachineHealth? = nil) {
    self.genesis = genesis
    self.health = health
    classes = genesis.gpuClasses.map(NetworkDocument.GPUClassDocument.init)
  }

  /// Takes what the worker says of the machine. A GPU counts for one class, or it could be sold once for each.
  mutating func update(_ report: MachineReport, now: Timestamp) {
    gpus = report.gpus
    status = report.status
    isUnmeasured = status.map { $0.condition == .ready && $0.specification == nil } ?? true
    specification = isUnmeasured ? nil : status?.specification ?? specification
    health?.handle(report, now: now)
    isKnown = true
    idsByClass = [:]
    gpusWithoutClass = []
    for gpu in gpus {
      guard let gpuClass = GPUClassMatching.gpuClass(name: gpu.name, memoryMiB: gpu.memoryMib, among: classes) else {
        gpusWithoutClass.append(gpu)
        continue
      }
      idsByClass[gpuClass, default: []].append(gpu.id)
    }
  }

  var sellable: Sellable {
    let counts = ids(in: genesis).mapValues { ids in Int64(ids.count { !isWithheld($0) }) }
    return Sellable(gpus: isKnown ? counts : nil, availability: availability)
  }

  var availability: MachineAvailability {
    var availability = MachineAvailability()
    availability.state = health?.availability ?? .selling
    availability.maintenance = (status?.maintenance ?? []).compactMap(slots)
    availability.driver = status?.driver.flatMap(Self.driverAttribute)
    return availability
  }

  func isWithheld(_ id: String) -> Bool { status?.withheld.contains { $0.id == id } ?? false }

  /// The slots that a window touches; nil if it is empty.
  private func slots(of window: MaintenanceWindow) -> SlotRange? {
    // Far enough from the limit for the arithmetic of slots.
    let startMs = max(0, window.startMs)
    let endMs = min(window.endMs, Int64.max / 4)
    guard startMs < endMs else { return nil }
    return SlotRange(start: genesis.slot(containing: .zero + startMs), end: genesis.slot(startingFrom: .zero + endMs))
  }

  /// Nil for a version that an offer cannot state: it would make every offer invalid.
  private static func driverAttribute(_ version: String) -> String? {
    let text = version.lowercased()
    let isValid = !text.isEmpty && (try? OrderRules.check(Attributes(driver: text))) != nil
    return isValid ? text : nil
  }

  /// The ids of the GPUs that can deliver a class.
  func ids(of gpuClass: String) -> [String] { idsByClass[gpuClass] ?? [] }

  /// The ids of the GPUs of each class.
  func ids(in genesis: Genesis) -> [GPUClassIndex: [String]] {
    Dictionary(
      uniqueKeysWithValues: idsByClass.compactMap { name, ids in genesis.gpuClass(named: name).map { ($0, ids) } })
  }

  /// What the GPUs of each class do.
  func uses(in genesis: Genesis) -> [GPUClassIndex: [GPUUseDocument]] {
    let byID = Dictionary(uses.map { ($0.id, $0) }) { $1 }
    return ids(in: genesis).mapValues { $0.compactMap { byID[$0] } }
  }

  /// The GPUs with these ids, those that are gone left out.
  func leased(_ ids: [String]) -> [LeasedGPU] { gpus.filter { ids.contains($0.id) }.map(LeasedGPU.init) }
}

extension LeasedGPU {
  /// A GPU as the worker names it.
  init(_ document: LeasedGPUDocument) {
    self.init(id: document.id, name: document.name, memoryMiB: UInt32(clamping: document.memoryMib))
  }
}

extension LeasedGPUDocument {
  /// A GPU as a ready names it.
  init(_ gpu: LeasedGPU) { self.init(id: gpu.id, name: gpu.name, memoryMib: Int64(gpu.memoryMiB)) }
}

extension LeaseSetupDocument {
  /// A setup without its signature.
  init(_ setup: Setup) {
    self.init(
      image: setup.image.isEmpty ? nil : setup.image, command: setup.command.isEmpty ? nil : setup.command,
      environment: setup.environment.isEmpty
        ? nil : Dictionary(setup.environment.map { ($0.name, $0.value) }) { $1 },
      keys: setup.keys)
  }
}

extension Setup {
  /// What a person wants, and says to be wrong. The core counts the revisions.
  init(_ trade: TradeID, _ document: LeaseSetupDocument, problem: String) {
    self.init(
      trade: trade, revision: 1, image: document.image ?? "", command: document.command ?? "",
      environment: (document.environment ?? [:]).map { Variable(name: $0.key, value: $0.value) }, keys: document.keys,
      problem: problem)
  }
}

extension LeaseResources {
  /// What a worker reports.
  init(_ document: ResourcesDocument) {
    self.init(
      milliCores: document.milliCpus, memoryBytes: document.memoryBytes, diskBytes: document.diskBytes,
      driver: document.driver, cuda: document.cuda)
  }
}

extension Usage {
  /// What the worker's meter says.
  init(_ meter: LeaseMeter) {
    let evidence = meter.source.map {
      Evidence(
        source: $0, joules: meter.millijoules / 1000, loadPercent: meter.loadSum / max(1, meter.samples),
        memoryMiB: meter.memoryMib)
    }
    self.init(since: .zero + meter.sinceMs, until: .zero + meter.untilMs, evidence: evidence)
  }
}
