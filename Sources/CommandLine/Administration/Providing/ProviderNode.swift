import CommandSupport
import Files
import Foundation
import Market
import NodeAPI
import NodeClient
import NodeFiles
import NodeServer
import SystemPackage

/// The node that `provide` or `network serve` sets up. It stays where it was created and keeps its owner, so that all
/// other commands reach it without `sudo`.
struct ProviderNode {
  /// Changes to `config.yaml`, by the settings' names.
  typealias Settings = [String: String]

  /// Where the Debian package's service keeps a node of its own.
  static let packageDirectory = DataDirectory(path: "/var/lib/p2pnode")

  let directory: DataDirectory
  let owner: SystemAccount
  let genesis: Genesis

  var client: NodeClient { NodeClient(dataDirectory: directory.path) }
  var process: BackgroundNode { BackgroundNode(directory: directory, owner: owner) }

  /// Finds the named node, or else that of the package's service, of the user who typed `sudo`, or of root.
  static func find(named: DataDirectory?) throws -> ProviderNode {
    let homes = [SystemAccount.sudoUser?.home, UserHome.path].compactMap { $0 }
    let usual = [packageDirectory] + homes.map(DataDirectory.init(home:))
    for candidate in named.map({ [$0] }) ?? usual {
      guard let userID = Stat(ofEntry: candidate.identityFile)?.userID.rawValue else { continue }
      guard let owner = SystemAccount(userID: userID) else {
        throw CommandFailure("\(candidate.identityFile) belongs to the user \(userID), who does not exist")
      }
      let directory = DataDirectory(path: URL(fileURLWithPath: candidate.path).standardizedFileURL.path)
      return ProviderNode(directory: directory, owner: owner, genesis: try owner.acting(directory.genesis))
    }
    let place = named?.path ?? DataDirectory(home: homes[0]).path
    throw CommandFailure("there is no node in \(place). Join a market first: p2pnode join INVITATION")
  }

  /// The command line with which the user reaches this node.
  func command(_ words: String) -> String {
    let userID = SystemAccount.sudoUser?.userID ?? getuid()
    let isOwn = owner.userID == userID
    let isStandard = isOwn && directory == DataDirectory(home: SystemAccount.sudoUser?.home ?? UserHome.path)
    let sudo = isOwn || userID == 0 ? "" : "sudo "
    return sudo + "p2pnode \(words)" + (isStandard ? "" : " --data \(directory.path.shellWord)")
  }

  // MARK: Roles

  /// Whether `provide` needs the node to keep running.
  var isProviding: Bool {
    get throws { try statedSettings()[ConfigurationKey.worker.name] != nil }
  }

  /// Whether `network serve` needs the node to keep running.
  var isServing: Bool { directory.isMarkedAsServing }

  func markAsServing() throws { try owner.acting { try WholeFile.replace(directory.servingMarker, with: "") } }

  func unmarkAsServing() throws {
    try owner.acting { try FileManager.default.removeItem(atPath: directory.servingMarker) }
  }

  // MARK: Settings

  private var source: ConfigurationSource {
    ConfigurationSource(flags: [:], environment: [:], path: directory.configurationFile, genesis: genesis)
  }

  /// The settings that `config.yaml` states.
  func statedSettings() throws -> Settings {
    let stated = try owner.acting { try source.layers().entries }.filter { $0.layer == .file }
    return Dictionary(uniqueKeysWithValues: stated.map { ($0.key.name, $0.texts.joined(separator: ", ")) })
  }

  /// Throws if the node would not start with these changes.
  ///
  /// - Returns: whether they would make a difference.
  @discardableResult
  func check(_ changes: Settings) throws -> Bool {
    try owner.acting { try source.edited(changes).isChanged }
  }

  /// Whether a running node would have to restart for these changes.
  func needsRestart(for changes: Settings) throws -> Bool {
    let fixed = try owner.acting { try source.layers().entries }.filter { !$0.key.isReloadable }.map(\.key.name)
    return try check(changes.filter { fixed.contains($0.key) })
  }

  /// Has the running node apply its settings.
  func reload() async throws { _ = try await client.call(API.reloadSettings) }

  /// Changes a list in `config.yaml`.
  func save(list name: String, _ change: (inout [String]) throws -> Void) throws {
    try owner.acting { try source.edited(list: name, change).save() }
  }

  /// Writes the changes to `config.yaml`. An empty value removes its setting.
  func save(_ changes: Settings) throws {
    try owner.acting { try source.edited(changes).save() }
  }
}
