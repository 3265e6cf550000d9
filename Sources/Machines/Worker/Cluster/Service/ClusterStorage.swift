import Market
import Programs

/// What a cluster's worker keeps on disk: a folder for each machine, with its leases, its meters, its last trial and its
/// owner's files.
struct ClusterStorage: Sendable {
  let path: String

  private var machinesFolder: String { path + "/machines" }

  func folder(of name: MachineName) -> String { "\(machinesFolder)/\(name)" }

  func ownerFiles(of name: MachineName) -> OwnerFiles { OwnerFiles(storage: folder(of: name)) }

  var machines: [MachineName] {
    get throws(StorageError) { try DurableFile.names(in: machinesFolder).map { MachineName($0) } }
  }

  /// Whether it has the record of any lease.
  var hasLeases: Bool {
    get throws(StorageError) {
      for name in try machines where try !recordNames(of: name).isEmpty { return true }
      return false
    }
  }

  /// A file that cannot be read is set aside. The node then asks for its lease again, whose pod is adopted.
  func load(_ name: MachineName, log: (String) -> Void) throws(StorageError) -> KeptMachine {
    var kept = KeptMachine()
    for file in try recordNames(of: name) {
      let record = VersionedFile<HeldLease>(path: "\(leasesFolder(of: name))/\(file)")
      if let held = try record.loadOrSetAside(log: log) { kept.leases.append(held) }
    }
    kept.meters = try meters(of: name).loadOrSetAside(log: log) ?? LeaseMeters()
    kept.trial = try trial(of: name).loadOrSetAside(log: log)
    return kept
  }

  func save(_ held: HeldLease, on name: MachineName) throws(StorageError) {
    try DurableFile.makeFolder(leasesFolder(of: name))
    try record(held.id, on: name).save(held)
  }

  func remove(lease id: String, on name: MachineName) throws(StorageError) { try record(id, on: name).remove() }

  func save(_ meters: LeaseMeters, of name: MachineName) throws(StorageError) {
    try DurableFile.makeFolder(folder(of: name))
    try self.meters(of: name).save(meters)
  }

  func save(_ passed: PassedTrial?, of name: MachineName) throws(StorageError) {
    guard let passed else { return try trial(of: name).remove() }
    try DurableFile.makeFolder(folder(of: name))
    try trial(of: name).save(passed)
  }

  /// Removes the records of all leases.
  func removeLeases() throws {
    for name in try machines { try Program.remove(leasesFolder(of: name)) }
  }

  private func leasesFolder(of name: MachineName) -> String { folder(of: name) + "/leases" }

  private func recordNames(of name: MachineName) throws(StorageError) -> [String] {
    try DurableFile.names(in: leasesFolder(of: name)).filter { $0.hasSuffix(".json") }
  }

  private func record(_ id: String, on name: MachineName) -> VersionedFile<HeldLease> {
    VersionedFile(path: "\(leasesFolder(of: name))/\(id).json")
  }

  private func meters(of name: MachineName) -> VersionedFile<LeaseMeters> {
    VersionedFile(path: folder(of: name) + "/meters.json")
  }

  private func trial(of name: MachineName) -> VersionedFile<PassedTrial> {
    VersionedFile(path: folder(of: name) + "/trial.json")
  }
}
