import Files
import Glibc
import WorkerCore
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
  private var guardsPath: String { storage + "/guarded" }
  private var maintenanceFile: StateFile<Maintenance> {
    StateFile(storage + "/maintenance.json", version: 1, onDamage: .refuse())
  }
  private var nodeFile: StateFile<BoundNode> { StateFile(storage + "/node.json", version: 1, onDamage: .refuse()) }

  var wishes: OwnerWishes {
    var wishes = OwnerWishes()
    do {
      wishes.drainReason = try WholeFile.readIfPresent(drainPath).map { String(decoding: $0, as: UTF8.self) }
      wishes.maintenance = try maintenance()
    } catch {
      wishes.problem = "\(error)"
    }
    return wishes
  }

  /// Drains the machine for a reason that renters will read, or with nil puts it back into service.
  func setDrainReason(_ reason: String?) throws {
    guard let reason else { return try WholeFile.remove(drainPath) }
    try WholeFile.replace(drainPath, with: reason)
  }

  /// The default guards can break a renter's program, so a machine that has sold without them waits for its owner.
  var areGuardsOn: Bool { access(guardsPath, F_OK) == 0 }

  func enableGuards() throws {
    try Folder.create(storage)
    try WholeFile.replace(guardsPath, with: [])
  }

  func maintenance() throws -> [MaintenanceWindow] { try maintenanceFile.load()?.windows ?? [] }

  func setMaintenance(_ windows: [MaintenanceWindow]) throws {
    guard !windows.isEmpty else { return try maintenanceFile.remove() }
    try maintenanceFile.save(Maintenance(windows: windows.sorted { $0.startMs < $1.startMs }))
  }

  /// The id of the node that this worker serves; nil until one has connected.
  func boundNode() throws -> String? { try nodeFile.load()?.node }

  func bind(to node: String?) throws {
    guard let node else { return try nodeFile.remove() }
    try nodeFile.save(BoundNode(node: node))
  }
}
