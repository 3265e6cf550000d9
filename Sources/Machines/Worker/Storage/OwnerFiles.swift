import WorkerProtocol

/// The owner's decisions, as files in the storage. They last over restarts, and only root can change them.
struct OwnerFiles: Sendable {
  private struct Maintenance: Codable {
    var windows: [MaintenanceWindow]
  }

  private struct BoundNode: Codable {
    var node: String
  }

  let storage: String

  private var drainPath: String { storage + "/drained" }
  private var maintenanceFile: VersionedFile<Maintenance> { VersionedFile(path: storage + "/maintenance.json") }
  private var nodeFile: VersionedFile<BoundNode> { VersionedFile(path: storage + "/node.json") }

  var wishes: OwnerWishes {
    var wishes = OwnerWishes()
    do throws(StorageError) {
      wishes.drainReason = try DurableFile.read(drainPath).map { String(decoding: $0, as: UTF8.self) }
      wishes.maintenance = try maintenance()
    } catch {
      wishes.problem = error.description
    }
    return wishes
  }

  /// Drains the machine for a reason that renters will read, or with nil puts it back into service.
  func setDrainReason(_ reason: String?) throws(StorageError) {
    guard let reason else { return try DurableFile.remove(drainPath) }
    try DurableFile.replace(drainPath, with: Array(reason.utf8))
  }

  func maintenance() throws(StorageError) -> [MaintenanceWindow] { try maintenanceFile.load()?.windows ?? [] }

  func setMaintenance(_ windows: [MaintenanceWindow]) throws(StorageError) {
    guard !windows.isEmpty else { return try maintenanceFile.remove() }
    try maintenanceFile.save(Maintenance(windows: windows.sorted { $0.startMs < $1.startMs }))
  }

  /// The id of the node that this worker serves; nil until one has connected.
  func boundNode() throws(StorageError) -> String? { try nodeFile.load()?.node }

  func bind(to node: String?) throws(StorageError) {
    guard let node else { return try nodeFile.remove() }
    try nodeFile.save(BoundNode(node: node))
  }
}
