import Files
import Foundation
import Market
import NodeCrypto
import Running

/// The directory that holds one node: its identity, its network, its store and its socket.
package struct DataDirectory: Hashable, Sendable {
  /// The path, as it was given.
  package let path: String

  package init(path: String) { self.path = path }

  /// The copy of the network's genesis file.
  package var networkFile: String { file("network.json") }
  /// The addresses from `join` and `network create`, an optional file.
  package var addressesFile: String { file("addresses.json") }
  /// The encrypted identity.
  package var identityFile: String { IdentityFile.path(inDirectory: path) }
  /// The settings, an optional file.
  package var configurationFile: String { file("config.yaml") }
  /// When that file was last changed; nil if there is none.
  package var configurationTime: ComputerTime? {
    FileVersion(of: configurationFile).map { ComputerTime($0.modifiedMs) }
  }
  /// The console's history.
  package var historyFile: String { file("history") }
  /// The feeds.
  package var storeFile: String { file("store.sqlite") }
  /// The directory with the logs of rented leases.
  package var leaseLogs: String { file("leases") }
  /// The directory with the signed report of each power event that is over.
  package var shedFolder: String { file("shed-reports") }
  /// Where the API listens over TCP, and with which token.
  package var accessFile: String { file(AccessFile.name) }
  /// A page that leads a browser to the dashboard.
  package var dashboardFile: String { file("dashboard.html") }

  /// The path of a file that is named relative to this directory, or absolutely.
  package func resolve(_ name: String) -> String { name.hasPrefix("/") ? name : file(name) }

  private func file(_ name: String) -> String { path.hasSuffix("/") ? path + name : path + "/" + name }

  /// Copies what a stopped node has to another directory, which is private to this user.
  package func copyForReading(to copy: String) throws {
    let files = FileManager.default
    try files.createDirectory(
      atPath: copy, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
    for name in try files.contentsOfDirectory(atPath: path)
    where name.hasPrefix("identity.") || ["network.json", "store.sqlite", "store.sqlite-wal"].contains(name) {
      try files.copyItem(atPath: file(name), toPath: "\(copy)/\(name)")
      try files.setAttributes([.posixPermissions: 0o600], ofItemAtPath: "\(copy)/\(name)")
    }
  }

  /// The market whose genesis file is here.
  package func genesis() throws -> Genesis {
    guard let bytes = try? WholeFile.read(networkFile, limit: Genesis.maximumFileBytes) else {
      throw DataDirectoryError.noNode(path)
    }
    return try Genesis(file: bytes, catalogueSize: try Self.catalogueSize())
  }

  /// `P2PNODE_CATALOGUE_SIZE`, with which a node knows only the first classes of the catalogue, like an older version.
  private static func catalogueSize() throws(DataDirectoryError) -> Int {
    guard let text = ProcessInfo.processInfo.environment["P2PNODE_CATALOGUE_SIZE"], !text.isEmpty else { return .max }
    guard let size = Int(text), size >= 1 else { throw .catalogueSize(text) }
    return size
  }
}

/// Why the market of a data directory is unknown.
private enum DataDirectoryError: Error, CustomStringConvertible {
  /// There is no node in the directory.
  case noNode(String)
  /// The variable that limits the GPU catalogue is not a number.
  case catalogueSize(String)

  var description: String {
    switch self {
    case .noNode(let path):
      "there is no node in \(path); create one with: p2pnode join INVITATION --data \(path.shellWord)"
    case .catalogueSize(let text): "P2PNODE_CATALOGUE_SIZE is \"\(text)\"; allowed: a whole number, 1 or more"
    }
  }
}
