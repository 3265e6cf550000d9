import Files
import Foundation
import NodeCrypto
import Programs

/// A renter's node as a transient service of the user's own systemd, which restarts it after a crash.
struct UserService {
  let name: String
  /// The service's runtime directory. It is in memory, and systemd removes it when the node is stopped.
  private let folder: String

  /// Nil if the user has no systemd, or if it would stop the node at the end of this remote login.
  init?(forNodeIn path: String, environment: [String: String] = ProcessInfo.processInfo.environment) {
    guard let runtime = environment["XDG_RUNTIME_DIR"], access(runtime + "/systemd/private", F_OK) == 0 else {
      return nil
    }
    let lingers = access("/var/lib/systemd/linger/" + NSUserName(), F_OK) == 0
    let isDesktop =
      environment["SSH_CONNECTION"] == nil && (environment["DISPLAY"] ?? environment["WAYLAND_DISPLAY"]) != nil
    // systemd would expand these characters in the command line.
    let isPlainPath = !(path + Program.ownPath).contains { "%$".contains($0) }
    guard lingers || isDesktop, isPlainPath else { return nil }
    // A user can have several nodes.
    name = "p2pnode-" + Blake2b.hash(Array(path.utf8), as: Self.self).hex.prefix(8)
    folder = "\(runtime)/\(name)"
  }

  var isActive: Bool { (try? Program.run("systemctl", ["--user", "is-active", name])) != nil }

  func stop() { _ = try? Program.run("systemctl", ["--user", "stop", name]) }

  /// - Parameter arguments: those of `p2pnode`, given the file that holds the passphrase.
  func start(log: String, passphrase: SecretBytes, arguments: (String) -> [String]) throws {
    // A node that keeps failing may still be waiting for its next restart.
    stop()
    try FileManager.default.createDirectory(
      atPath: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    let passphraseFile = folder + "/passphrase"
    try passphrase.withBytes { try WholeFile.replace(passphraseFile, with: Array($0) + [UInt8(ascii: "\n")]) }
    try WholeFile.replace(log, with: "")
    let properties = [
      "Restart=on-failure", "RestartSec=5", "StartLimitIntervalSec=300", "StandardOutput=append:\(log)",
      "RuntimeDirectory=\(name)", "RuntimeDirectoryMode=0700", "RuntimeDirectoryPreserve=restart",
      // Jobs that the node has resumed outlive it.
      "KillMode=process",
    ]
    let options = ["--user", "--collect", "--unit", name] + properties.map { "--property=\($0)" }
    // The node's settings can come from variables, which a service does not inherit.
    let variables = ProcessInfo.processInfo.environment.keys.filter {
      $0 == "PATH" || $0.hasPrefix("P2PNODE_") && $0 != PassphraseSource.variable
    }
    let command = [Program.ownPath] + arguments(passphraseFile)
    do {
      try Program.run("systemd-run", options + variables.sorted().map { "--setenv=\($0)" } + command)
    } catch {
      unlink(passphraseFile)
      throw error
    }
  }
}
