import Files
import Foundation
import WorkerProtocol

extension SoftwareTable {
  private static let standardPath = "/etc/p2pnode/software.json"

  /// The table with the owner's changes. The node, the worker and the commands all read the same file.
  package static func load() throws -> SoftwareTable {
    let named = ProcessInfo.processInfo.environment["P2PNODE_SOFTWARE"]
    guard named != nil || access(standardPath, F_OK) == 0 else { return SoftwareTable() }
    let path = named ?? standardPath
    let json = try WholeFile.read(path, limit: 1 << 20)
    do { return try SoftwareTable(overriding: json) } catch { throw Invalid(description: "\(path): \(error)") }
  }
}
