import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import WorkerProtocol

/// This node's machine or cluster as its worker describes it: the GPUs with the class of each, and what can be sold.
package struct WorkerMachine: Sendable {
  /// What can be sold.
  package struct Sellable: Equatable, Sendable {
    /// The GPUs of each class that are not withheld; nil until the worker has reported them.
    package var gpus: [GPUClassIndex: Int64]?
    package var availability = MachineAvailability()
    /// The same for each machine; nil without a cluster.
    package var cluster: [MachineName: MachineStock]?
  }

  private struct Model: Hashable {
    let name: String
    let memoryMiB: Int64
  }

  private let genesis: Genesis
  package let classes: [NetworkDocument.GPUClassDocument]

  /// All of them by id, free or not.
  private var gpus: [String: LeasedGPUDocument] = [:]
  private var withheldIDs: Set<String> = []
  private var reported = Sellable()
  package private(set) var idsByClass: [String: [String]] = [:]
  package private(set) var gpusWithoutClass: [LeasedGPUDocument] = []
  /// The last status; nil before the first report.
  package private(set) var status: MachineStatus?
  /// The machines; nil unless the worker runs a cluster.
  package private(set) var cluster: [MachineName: ClusterMachine]?
  /// What leases on a single machine get. It outlasts a restart of the worker, which reports it only after its first
  /// check.
  package private(set) var specification: MachineSpecification?
  /// One that shows what the worker can do; nil until it has described a machine.
  package var anySpecification: MachineSpecification? {
    cluster?.values.compactMap(\.status.specification).first ?? specification
  }
  /// The ids of the single GPUs that the owner has taken back.
  package private(set) var takenBack: Set<String> = []
  private var ownersGPUsInUse: [TradeID: Int64] = [:]
  /// Nil without a worker.
  package var health: MachineHealth?
  /// What each GPU did at the last report.
  package var uses: [GPUUseDocument] = []

  package init(_ genesis: Genesis, health: MachineHealth? = nil) {
    self.genesis = genesis
    self.health = health
    classes = genesis.gpuClasses.map(NetworkDocument.GPUClassDocument.init)
  }

  /// Whether the worker has said what there is.
  package var isKnown: Bool { reported.gpus != nil }

  /// Takes what the worker says.
  package mutating func update(_ report: MachineReport, now: Timestamp) {
    status = report.status
    health?.handle(report, now: now)
    specification = report.status.specification ?? specification

    cluster = report.cluster.map { machines in
      Dictionary(machines.map { (MachineName($0.name), ClusterMachine(status: $0.status)) }) { $1 }
    }
    let statuses = report.cluster?.map(\.status) ?? [report.status]
    withheldIDs = Set(statuses.flatMap(\.withheld).map(\.id))
    classify(report.gpus)
    reported = stocks()
  }

  /// A GPU counts for one class, or it could be sold once for each.
  private mutating func classify(_ all: [LeasedGPUDocument]) {
    gpus = Dictionary(all.map { ($0.id, $0) }) { $1 }
    idsByClass = [:]
    gpusWithoutClass = []
    var classByModel: [Model: String?] = [:]
    for gpu in all {
      let model = Model(name: gpu.name, memoryMiB: gpu.memoryMib)
      let match =
        classByModel[model] ?? GPUClassMatching.gpuClass(name: model.name, memoryMiB: model.memoryMiB, among: classes)
      classByModel[model] = match
      guard let gpuClass = match else {
        gpusWithoutClass.append(gpu)
        continue
      }
      idsByClass[gpuClass, default: []].append(gpu.id)
      cluster?[MachineName(ofGPU: gpu.id)]?.idsByClass[gpuClass, default: []].append(gpu.id)
    }
  }

  // MARK: What can be sold

  package var sellable: Sellable {
    var sellable = reported
    sellable.availability = availability
    return sellable
  }

  package var availability: MachineAvailability {
    var availability = reported.availability
    availability.state = health?.availability ?? .selling
    availability.ownersGPUsInUse = ownersGPUsInUse
    return availability
  }

  private func stocks() -> Sellable {
    var sellable = Sellable(gpus: counts(of: idsByClass), availability: availability(of: status))
    guard let cluster else { return sellable }
    var stocks: [MachineName: MachineStock] = [:]
    var totals = counts(of: idsByClass).mapValues { _ in Int64(0) }
    for (name, machine) in cluster {
      var stock = MachineStock(gpus: counts(of: machine.idsByClass), availability: availability(of: machine.status))
      stock.availability.state = machine.state(named: name)
      stocks[name] = stock
      if machine.reason == nil { totals.merge(stock.gpus ?? [:], uniquingKeysWith: +) }
    }
    sellable.gpus = totals
    sellable.cluster = stocks
    return sellable
  }

  private func counts(of idsByClass: [String: [String]]) -> [GPUClassIndex: Int64] {
    indexed(idsByClass).mapValues { ids in Int64(ids.count { !isWithheld($0) }) }
  }

  private func availability(of status: MachineStatus?) -> MachineAvailability {
    var availability = MachineAvailability()
    availability.maintenance = (status?.maintenance ?? []).compactMap(slots)
    availability.driver = status?.driver.flatMap(Self.driverAttribute)
    return availability
  }

  package func isWithheld(_ id: String) -> Bool { withheldIDs.contains(id) || takenBack.contains(id) }

  /// - Parameter inUse: how many of them each lease still has. It changes with the stock, or a GPU would count twice.
  package mutating func takeBack(_ ids: Set<String>, inUse: [TradeID: Int64]) {
    ownersGPUsInUse = inUse
    takenBack = ids
    if isKnown { reported = stocks() }
  }

  /// The slots that a window touches; nil if it is empty.
  private func slots(of window: MaintenanceWindow) -> SlotRange? {
    // Far enough from the limit for the arithmetic of slots.
    let startMs = max(0, window.startMs)
    let endMs = min(window.endMs, .maximum)
    guard startMs < endMs else { return nil }
    return SlotRange(start: genesis.slot(containing: startMs), end: genesis.slot(startingFrom: endMs))
  }

  /// Nil for a version that an offer cannot state: it would make every offer invalid.
  private static func driverAttribute(_ version: String) -> String? {
    let text = version.lowercased()
    let isValid = !text.isEmpty && (try? OrderRules.check(Attributes(driver: text))) != nil
    return isValid ? text : nil
  }

  // MARK: GPUs

  /// What every lease of a class gets; nil until the worker has said so. In a cluster, the weakest machine decides.
  package func specification(of gpuClass: String) -> MachineSpecification? {
    guard let cluster else { return specification }
    let all = cluster.values.filter { $0.idsByClass[gpuClass] != nil }.compactMap(\.status.specification)
    return all.first.map { first in all.dropFirst().reduce(first) { $0.common(with: $1) } }
  }

  /// What the slowest GPU of a class can promise; nil if any working machine with that class is not measured.
  package func speed(of gpuClass: String) -> MachineSpeed? {
    let working = cluster?.values.filter { $0.reason == nil }
    let machines = working?.map { ($0.idsByClass, $0.status.specification) } ?? [(idsByClass, specification)]
    var speeds: [MachineSpeed] = []
    for case (let idsByClass, let specification?) in machines {
      guard let ids = idsByClass[gpuClass] else { continue }
      guard let slowest = ids.compactMap({ specification.speeds?[$0] }).slowest else { return nil }
      speeds.append(slowest)
    }
    return speeds.slowest
  }

  /// The most GPUs of a class in one machine.
  func largestMachine(of gpuClass: String) -> Int {
    let machines = cluster?.values.map(\.idsByClass) ?? [idsByClass]
    return machines.map { $0[gpuClass]?.count ?? 0 }.max() ?? 0
  }

  /// The ids of a machine's GPUs that can deliver a class.
  package func ids(of gpuClass: String, on name: MachineName = .sole) -> [String] {
    guard let cluster else { return idsByClass[gpuClass] ?? [] }
    return cluster[name]?.idsByClass[gpuClass] ?? []
  }

  /// The ids of the GPUs of each class.
  package var idsByClassIndex: [GPUClassIndex: [String]] { indexed(idsByClass) }

  private func indexed(_ idsByClass: [String: [String]]) -> [GPUClassIndex: [String]] {
    Dictionary(
      uniqueKeysWithValues: idsByClass.compactMap { name, ids in genesis.gpuClass(named: name).map { ($0, ids) } })
  }

  /// What the GPUs of each class do.
  package var usesByClass: [GPUClassIndex: [GPUUseDocument]] {
    let byID = Dictionary(uses.map { ($0.id, $0) }) { $1 }
    return idsByClassIndex.mapValues { $0.compactMap { byID[$0] } }
  }

  /// The machines of the cluster by name; nil without a cluster.
  package var machineDocuments: [ClusterMachineDocument]? {
    guard let cluster else { return nil }
    let usesByMachine = Dictionary(grouping: uses) { MachineName(ofGPU: $0.id) }
    return cluster.sorted { $0.key < $1.key }.map { $1.document(named: $0, uses: usesByMachine[$0] ?? []) }
  }

  /// The GPUs with these ids, those that are gone left out.
  package func leased(_ ids: [String]) -> [LeasedGPU] { ids.compactMap { gpus[$0] }.map(LeasedGPU.init) }
}
