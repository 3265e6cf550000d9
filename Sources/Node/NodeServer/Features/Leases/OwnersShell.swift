import Foundation
import Market
import NodeFiles
import Programs

/// What a node can tell about the shell into which its owner will paste a command.
struct OwnersShell {
  /// How the owner becomes the user that runs the node.
  enum Account: Equatable {
    /// The owner logs in as that user.
    case own(home: String?)
    /// The owner started the node with sudo.
    case sudo(user: String)
    /// It is a service's account, which has no login shell.
    case service(user: String)
    /// The owner works outside the node's container, and reaches leases with this command.
    case outside(sshCommand: String)
  }

  let account: Account
  /// The absolute path of this program.
  let program: String
  /// Whether `p2pnode` in the search path is this program.
  let isInSearchPath: Bool

  /// The command that opens a shell in a lease when the lease's name follows.
  func sshCommand(for directory: DataDirectory) -> String {
    guard case .outside(let command) = account else { return self.command("ssh", for: directory) }
    return command.split(separator: " ").map { String($0).shellWord }.joined(separator: " ")
  }

  /// One of this program's commands. An owner outside of the node's container types it into the container's shell.
  func command(_ name: String, for directory: DataDirectory) -> String {
    let path = URL(fileURLWithPath: directory.path).standardizedFileURL.path
    let data = ["--data", path]
    let words =
      switch account {
      case .own(let home):
        [isInSearchPath ? "p2pnode" : program, name] + (home.map { $0 + "/.p2pnode" } == path ? [] : data)
      // sudo has a search path of its own.
      case .sudo(let user): ["sudo", "-u", user, program, name] + data
      // ssh runs its ProxyCommand with $SHELL, which sudo would set to nologin.
      case .service(let user): ["sudo", "-u", user, "env", "SHELL=/bin/sh", program, name] + data
      case .outside: ["p2pnode", name]
      }
    return words.map(\.shellWord).joined(separator: " ")
  }
}

extension OwnersShell {
  /// The shell of this process's owner.
  init(environment: [String: String]) {
    let own = Program.ownPath
    let found = Program.find("p2pnode").map { URL(fileURLWithPath: $0).resolvingSymlinksInPath().path }
    self.init(account: Self.account(environment: environment), program: own, isInSearchPath: found == own)
  }

  private static func account(environment: [String: String]) -> Account {
    if let command = environment["P2PNODE_SSH_COMMAND"], !command.isEmpty { return .outside(sshCommand: command) }
    let own = Account.own(home: environment["HOME"])
    var entry = passwd()
    var result: UnsafeMutablePointer<passwd>?
    return withUnsafeTemporaryAllocation(of: CChar.self, capacity: 4096) { buffer in
      // In a container, a user id need not have an entry.
      guard let start = buffer.baseAddress, getpwuid_r(geteuid(), &entry, start, buffer.count, &result) == 0,
        result != nil
      else { return own }
      let user = String(cString: entry.pw_name)
      let shell = String(cString: entry.pw_shell)
      if shell.hasSuffix("/nologin") || shell.hasSuffix("/false") { return .service(user: user) }
      let wasStartedByAnother = environment["SUDO_USER", default: user] != user
      return wasStartedByAnother ? .sudo(user: user) : own
    }
  }
}
