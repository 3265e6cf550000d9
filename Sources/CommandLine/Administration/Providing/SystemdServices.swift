import CommandSupport
import Files
import Foundation
import NodeCrypto
import NodeFiles
import Programs
import SystemPackage
import Worker

/// The node and the worker as the two systemd services of the Debian package.
///
/// The node's service is made for a node in `/var/lib/p2pnode`. For a node elsewhere, a drop-in file gives it that node's
/// directory and user.
struct SystemdServices: ProviderServices {
  private static let nodeUnit = "p2pnode.service"
  private static let workerUnit = "p2pnode-worker.service"
  private static let dropInFolder = "/etc/systemd/system/\(nodeUnit).d"
  private static let dropIn = dropInFolder + "/provide.conf"
  private static let passphraseFile = ServiceOptions.standardFolder + "/passphrase"

  /// Whether systemd runs this machine and has the package's services. A second worker with a folder of its own for
  /// its options cannot be that service.
  static var isAvailable: Bool {
    guard ServiceOptions.folder == ServiceOptions.standardFolder, access("/run/systemd/system", F_OK) == 0 else {
      return false
    }
    return (try? Program.run("systemctl", ["cat", nodeUnit, workerUnit])) != nil
  }

  /// The node that the service is set up for, if that node exists.
  private static var configuredNode: DataDirectory? {
    let text = try? String(contentsOfFile: dropIn, encoding: .utf8)
    let named = text?.firstMatch(of: /--data "([^"]+)"/).map { DataDirectory(path: String($0.1)) }
    let directory = named ?? ProviderNode.packageDirectory
    return access(directory.identityFile, F_OK) == 0 ? directory : nil
  }

  private let node: ProviderNode
  private let worker: ProviderWorker?

  init(node: ProviderNode, worker: ProviderWorker?) throws {
    self.node = node
    self.worker = worker
    if let other = Self.configuredNode, other != node.directory {
      throw CommandFailure(
        "the service p2pnode already belongs to another node. To use that one, pass --data \(other.path.shellWord)")
    }
    let path = node.directory.path
    guard !path.contains(where: { $0.isNewline || "\"\\%$".contains($0) }) else {
      throw CommandFailure("the node's directory", is: path, allowed: "a path without \", \\, % or $")
    }
  }

  private var isPackagedNode: Bool { node.directory == ProviderNode.packageDirectory }
  private var units: [String] { worker == nil ? [Self.nodeUnit] : [Self.nodeUnit, Self.workerUnit] }

  var advice: String {
    """
    After a reboot, systemd starts \(units.joined(separator: " and ")) again. For that, your passphrase is stored in \
    \(Self.passphraseFile), which only root and the user "\(node.owner.name)" can read.
    """
  }

  func start(with settings: ProviderNode.Settings, passphrase: PassphraseSource) async throws {
    try storePassphrase(from: passphrase)
    let hasNewSettings = try node.check(settings)
    var needsRestart = try node.needsRestart(for: settings)
    try node.save(settings)
    try worker?.saveOptions()
    let hasNewDropIn = try writeDropIn()
    try Self.systemctl("daemon-reload")
    for unit in units { try Self.systemctl("enable", unit) }

    // A worker or node that was started by hand makes way for its service. Leases keep running meanwhile.
    if !Self.isActive(Self.nodeUnit) { try await node.process.stop() }
    if let worker {
      if !Self.isActive(Self.workerUnit) { try await WorkerListener(socket: worker.socket).stop() }
      try Self.start(Self.workerUnit, restarting: worker.hasNewOptions)
    }
    if hasNewSettings, !needsRestart {
      // A node that is still starting may have read its settings already.
      needsRestart = try await node.client.statusIfRunning() == nil
      if !needsRestart { try await node.reload() }
    }
    try Self.start(Self.nodeUnit, restarting: needsRestart || hasNewDropIn)
    try await node.client.waitUntilRunning {
      let failed = units.first { !Self.isActive($0) }
      return failed.map { "\($0) has stopped. To see why: sudo journalctl -u \($0)" }
    }
  }

  func removeWorker() async throws { try Self.systemctl("disable", "--now", Self.workerUnit) }

  func removeNode() async throws {
    try Self.systemctl("stop", Self.nodeUnit)
    guard !isPackagedNode else {
      // An administrator may have set this node up before `provide`, so only `network serve --undo` disables it.
      if worker == nil { try Self.systemctl("disable", Self.nodeUnit) }
      return
    }
    for path in [Self.dropIn, Self.passphraseFile] where access(path, F_OK) == 0 {
      try FileManager.default.removeItem(atPath: path)
    }
    // It stays if the administrator has other files in it.
    rmdir(Self.dropInFolder)
    try Self.systemctl("daemon-reload")
  }

  /// Asks only if no stored passphrase opens the node's key.
  private func storePassphrase(from source: PassphraseSource) throws {
    let stored = PassphraseSource.file(Self.passphraseFile)
    if (try? node.owner.acting { try stored.readVerified(opening: node.directory) }) != nil { return }
    let secret = try source.readVerified(opening: node.directory, as: node.owner)
    try FileManager.default.createDirectory(atPath: ServiceOptions.standardFolder, withIntermediateDirectories: true)
    try secret.withBytes { try WholeFile.replace(Self.passphraseFile, with: Array($0) + [UInt8(ascii: "\n")]) }
    guard chown(Self.passphraseFile, node.owner.userID, node.owner.groupID) == 0 else {
      throw CommandFailure(
        "cannot give \(Self.passphraseFile) to \(node.owner.name): \(Errno(rawValue: errno))")
    }
  }

  /// - Returns: whether the file is different now.
  private func writeDropIn() throws -> Bool {
    guard !isPackagedNode else { return false }
    let text = """
      # Written by `p2pnode provide` or `p2pnode network serve`, and removed by their --undo.
      [Unit]
      ConditionPathExists=
      ConditionPathExists=\(node.directory.identityFile)
      RequiresMountsFor="\(node.directory.path)"

      [Service]
      User=\(node.owner.userID)
      Group=\(node.owner.groupID)
      # This group may use the worker's socket.
      SupplementaryGroups=p2pnode
      StateDirectory=
      ExecStart=
      ExecStart=/usr/bin/p2pnode run --data "\(node.directory.path)" --passphrase-file \(Self.passphraseFile)
      # The node also resumes its user's jobs, which use that user's files and ssh, and outlive the node.
      ProtectSystem=full
      ProtectHome=no
      PrivateTmp=no
      PrivateUsers=no
      RemoveIPC=no
      KillMode=process

      """
    guard FileManager.default.contents(atPath: Self.dropIn) != Data(text.utf8) else { return false }
    try FileManager.default.createDirectory(atPath: Self.dropInFolder, withIntermediateDirectories: true)
    try text.write(toFile: Self.dropIn, atomically: true, encoding: .utf8)
    return true
  }

  private static func start(_ unit: String, restarting: Bool) throws {
    // After several failures systemd refuses to start a unit. This fails if the unit is not loaded, which is fine.
    try? systemctl("reset-failed", unit)
    try systemctl(restarting ? "restart" : "start", unit)
  }

  private static func isActive(_ unit: String) -> Bool { (try? systemctl("is-active", unit)) != nil }

  private static func systemctl(_ arguments: String...) throws {
    try Program.run("systemctl", arguments, within: .seconds(180))
  }
}
