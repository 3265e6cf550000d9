import CommandSupport
import Files
import Foundation
import NodeAPI
import NodeClient
import NodeFiles
import Programs
import WorkerProtocol

/// The hosts `lease-*` for the user's `ssh`, which reaches them through a node on this machine.
///
/// The connection between the two nodes is authenticated, and a lease's host key is made for it alone, so there is nothing
/// that `known_hosts` could tell.
package struct SSHHosts {
  /// The options, by their names in `ssh_config`.
  let options: [(name: String, value: String)]
  let client: NodeClient
  let directory: DataDirectory
  private let identity: String

  /// The hosts of the node in `directory`.
  ///
  /// - Parameters:
  ///   - program: the absolute path of `p2pnode`.
  ///   - connectOptions: further options of `p2pnode connect`.
  package init(_ directory: DataDirectory, program: String = Program.ownPath, connectOptions: [String] = [])
    throws(SSHSetupError)
  {
    let path = directory.absolutePath
    let identity = LeaseKeys(DataDirectory(path: path)).privateFile
    for path in [identity, program]
    where path.contains(where: { $0.isNewline || "\"\\".contains($0) }) || path.contains("${") {
      throw .path(path)
    }
    self.directory = directory
    client = NodeClient(forUserOf: directory)
    self.identity = "\"\(Self.literal(identity))\""
    let words = [program, "connect", "%n", "--data", path] + connectOptions
    let command = words.map { $0 == "%n" ? $0 : Self.literal($0.shellWord) }.joined(separator: " ")
    options =
      [
        ("User", "root"), ("ProxyCommand", command), ("IdentityFile", self.identity), ("IdentitiesOnly", "yes"),
        ("StrictHostKeyChecking", "no"), ("UserKnownHostsFile", "/dev/null"), ("LogLevel", "ERROR"),
        ("ServerAliveInterval", "15"),
      ] + Self.noForwarding
  }

  /// The options as arguments of `ssh`.
  package var arguments: [String] { options.flatMap { ["-o", "\($0.name)=\($0.value)"] } }

  /// Writes a configuration for programs that connect without a person.
  ///
  /// - Parameter socketFolder: where `ssh -M` shares its connections, each under its host's name; nil for none.
  func writeForPrograms(to path: String, socketFolder: String? = nil) throws {
    let sharing = socketFolder.map { "  ControlPath \($0)/%n\n" } ?? ""
    try WholeFile.replace(path, with: text + "  BatchMode yes\n" + sharing)
  }

  static func requireSSH() throws(CommandFailure) {
    let advice = "apt install openssh-client (Debian, Ubuntu), dnf install openssh-clients (Fedora)"
    guard Program.find("ssh") != nil else { throw CommandFailure("ssh is not installed; get it with: \(advice)") }
    // An ssh that cannot start, as for a user id without a name, would make a paid machine look dead.
    do { try Program.run("ssh", ["-V"]) } catch { throw CommandFailure("ssh does not run here: \(error.firstMessage)") }
  }

  /// Overrides a user's `Host *`: a provider that got the agent could log in wherever the user can.
  static let noForwarding: [(name: String, value: String)] = [("ForwardAgent", "no"), ("ForwardX11", "no")]

  /// Options as the lines below a `Host`.
  static func lines(_ options: [(name: String, value: String)]) -> String {
    options.map { "  \($0.name) \($0.value)\n" }.joined()
  }

  /// What the file of these hosts begins with.
  static let mark = "# Written by `p2pnode ssh-config`, which replaces this file."

  /// The hosts as a part of `ssh_config`.
  var text: String {
    "Host \(LeaseDocument.hostPrefix)*\n" + Self.lines(options)
  }

  /// Gives the command that opens a shell in a lease of a node: the short one if `ssh` knows the hosts.
  package static func login(by directory: DataDirectory, home: String = UserHome.path)
    -> @Sendable (LeaseDocument) -> String
  {
    guard User.computer.hasNode else { return { "p2pnode ssh \($0.name)" } }
    let name = Program.find("p2pnode") != nil ? "p2pnode" : Program.ownPath.shellWord
    let long = "\(name) ssh \(directory.isStandard ? "" : "--data \(directory.path.shellWord) ")"
    guard let identity = try? SSHHosts(directory).identity else { return { long + $0.name } }
    return { lease in
      let written = (try? WholeFile.read(SSHUserFiles(home: home).hosts, limit: SSHUserFiles.maximumBytes)) ?? []
      let isKnown = String(decoding: written, as: UTF8.self).contains("IdentityFile \(identity)\n")
      return isKnown ? "ssh \(lease.host)" : long + lease.name
    }
  }

  /// A value in which `ssh` replaces nothing.
  static func literal(_ text: String) -> String { text.replacing("%", with: "%%") }
}

/// Why `ssh` cannot be set up.
package enum SSHSetupError: Error, Equatable, CustomStringConvertible {
  /// Its configuration cannot name the path.
  case path(String)
  /// A file that somebody else made is in the place of the hosts' file.
  case taken(String)
  /// A file was not read or written.
  case file(String)
  /// A file with a key has none.
  case noKey(String)

  package var description: String {
    switch self {
    case .path(let path):
      "ssh cannot use the path \(path), because it contains a quotation mark, a backslash, a line break or ${"
    case .taken(let path): "\(path) was not written by this command; move it away, or use --print"
    case .file(let why): why
    case .noKey(let path): "\(path) contains no public key; expected \(SSHPublicKey.allowed)"
    }
  }
}
