import ArgumentParser
import CommandSupport
import Foundation
import NodeAPI
import NodeFiles

/// `p2pnode ssh`: a shell in a lease, or one command.
package struct SSHCommand: AsyncParsableCommand, AccessDeclaring {
  package static let configuration = CommandConfiguration(
    commandName: "ssh", abstract: "Open a shell in a lease, or run one command in it.",
    usage: "p2pnode ssh [--data <dir>] LEASE [COMMAND …]",
    discussion: """
      LEASE is a name from `p2pnode leases`. If the machine is still being prepared, the command waits for it. \
      Everything after LEASE is passed to ssh, including options such as -L 8888:localhost:8888. Your SSH agent is \
      forwarded only with -A.

      A shell, its foreground program and tunnels come back after a lost connection. If you close the terminal, the \
      next p2pnode ssh returns to that shell.

      To use scp, rsync, sftp or an editor with your leases, run p2pnode ssh-config once.

      Example: p2pnode ssh 52c1
      Example: p2pnode ssh 52c1 nvidia-smi
      """)

  @OptionGroup var data: DataOption

  @Argument(parsing: .captureForPassthrough, help: ArgumentHelp("The lease, and what to run in it.", valueName: "word"))
  var words: [String] = []

  package init() {}

  package var access: CommandAccess { .member }

  package func run() async throws {
    // Everything after the command's name is captured, its own flags too.
    if ["-h", "--help"].contains(words.first) { throw CleanExit.helpRequest(self) }
    guard let name = words.first, !name.hasPrefix("-") else {
      throw ValidationError("name the lease to connect to; `p2pnode leases` lists them")
    }
    do {
      let (directory, rest) = try place(words.dropFirst())
      try SSHHosts.requireSSH()
      if Terminal.isInteractive { try await BackgroundNode(directory: directory).ensureRunning() }
      let hosts = try SSHHosts(directory)
      let lease = try await LeaseEntry.wait(for: name, hosts.client)
      try await WorkspaceLogin(to: lease.id, in: directory)?.waitForFiles()
      try await User.rentersComputer.logIn(to: lease, rest, advice: nil, hosts)
    } catch let exit as ExitCode {
      throw exit
    } catch {
      // The status of ssh itself when it does not connect.
      throw Terminal.report("\(error)", status: ExitCode(255))
    }
  }

  /// The node's directory and the words for `ssh`. The option may also follow the lease, as in other commands.
  private func place(_ words: ArraySlice<String>) throws -> (DataDirectory, [String]) {
    guard let word = words.first, data.path == nil, User.computer.hasNode else {
      return (data.directory, Array(words))
    }
    if word.hasPrefix("--data=") {
      return (DataDirectory(path: String(word.dropFirst("--data=".count))), Array(words.dropFirst()))
    }
    guard word == "--data" else { return (data.directory, Array(words)) }
    guard let path = words.dropFirst().first else { throw CommandFailure("--data needs a directory") }
    return (DataDirectory(path: path), Array(words.dropFirst(2)))
  }
}
