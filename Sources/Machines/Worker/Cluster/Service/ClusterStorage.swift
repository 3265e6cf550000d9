import Files
import Market
import Programs
import WorkerCore
import WorkerProtocol

/// What a cluster's worker keeps on disk: a folder for each machine, with its leases, its meters, its last trial and its
/// owner's files.
struct ClusterStorage: Sendable {
  let path: String
  let log: @Sendable (String) -> Void

  private var machinesFolder: String { path + "/machines" }

  func folder(of name: MachineName) -> String { "\(machinesFolder)/\(name)" }

  func ownerFiles(of name: MachineName) -> OwnerFiles { OwnerFiles(storage: folder(of: name)) }

  var machines: [MachineName] {
    get throws { try Folder.names(in: machinesFolder).map { MachineName($0) } }
  }

  /// Whether it has the record of any lease.
  var hasLeases: Bool {
    get throws { try machines.contains { try !recordNames(of: $0).isEmpty } }
  }

  /// A damaged file is set aside. The node then asks for its lease again, whose pod is adopted.
  func load(_ name: MachineName) throws -> KeptMachine {
    let records: [StateFile<HeldLease>] = try recordNames(of: name).map { file("leases/\($0)", of: name) }
    return try KeptMachine(
      leases: records.compactMap { try $0.load() }, meters: meters(of: name).load() ?? LeaseMeters(),
      trial: trial(of: name).load())
  }

  func save(_ held: HeldLease, on name: MachineName) throws {
    try Folder.create(leasesFolder(of: name))
    try record(held.id, on: name).save(held)
  }

  func remove(lease id: WorkerLeaseID, on name: MachineName) throws { try record(id, on: name).remove() }

  func save(_ meters: LeaseMeters, of name: MachineName) throws {
    try Folder.create(folder(of: name))
    try self.meters(of: name).save(meters)
  }

  func save(_ passed: PassedTrial?, of name: MachineName) throws {
    guard let passed else { return try trial(of: name).remove() }
    try Folder.create(folder(of: name))
    try trial(of: name).save(passed)
  }

  /// Removes the records of all leases.
  func removeLeases() throws {
    for name in try machines { try Program.remove(leasesFolder(of: name)) }
  }

  private func leasesFolder(of name: MachineName) -> String { folder(of: name) + "/leases" }

  private func recordNames(of name: MachineName) throws -> [String] {
    try Folder.names(in: leasesFolder(of: name)).filter { $0.hasSuffix(".json") }
  }

  private func record(_ id: WorkerLeaseID, on name: MachineName) -> StateFile<HeldLease> {
    file("leases/\(id).json", of: name)
  }

  private func meters(of name: MachineName) -> StateFile<LeaseMeters> { file("meters.json", of: name) }

  private func trial(of name: MachineName) -> StateFile<PassedTrial> { file("trial.json", of: name) }

  private func file<Document>(_ path: String, of name: MachineName) -> StateFile<Document> {
    StateFile("\(folder(of: name))/\(path)", version: 1, onDamage: .setAside(warn: log))
  }
}
