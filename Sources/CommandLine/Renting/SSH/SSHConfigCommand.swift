import ArgumentParser
import CommandSupport
import NodeAPI
import NodeFiles
import WorkerProtocol

/// `p2pnode ssh-config`: tells the user's `ssh` how to reach leases.
package struct SSHConfigCommand: ParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "ssh-config", abstract: "Set up ssh, scp, rsync and editors for your leases.",
    discussion: """
      Writes the lease-* hosts to a separate file in ~/.ssh, and includes that file at the top of ~/.ssh/config. The \
      hosts belong to one node; to switch to another, run the command again with its --data.

      The node's own key, and any that you add with --key, can log in to the machines that you rent from now on. \
      They are listed in ssh/authorized_keys in the node's directory.

      Example: p2pnode ssh-config
      Example: p2pnode ssh-config --key colleague.pub
      """)

  @OptionGroup var data: DataOption

  @Option(
    name: .customLong("key"),
    help: ArgumentHelp("A file with another public key to authorize.", valueName: "file"),
    completion: .file(extensions: ["pub"]))
  var keys: [String] = []

  @Flag(name: .customLong("print"), help: "Print the host entries instead of writing them.")
  var isPrinted = false

  package init() {}

  package func run() throws {
    do {
      let hosts = try SSHHosts(data.directory)
      if isPrinted { return try Terminal.put(hosts.text.dropLast().description, to: .output) }
      _ = try data.directory.genesis()
      let files = SSHUserFiles(home: UserHome.path)
      let further = try keys.flatMap(SSHUserFiles.keys(in:))
      let leaseKeys = LeaseKeys(data.directory)
      if let change = try leaseKeys.disableCopies(of: files.publicKeys) { Terminal.write(change, to: .error) }
      try leaseKeys.prepare(adding: further)
      try files.write(hosts)
      if let obstacle = files.includeHosts() {
        let advice = "Add this line at the top of it: \(SSHUserFiles.include)"
        throw CommandFailure("\(files.configuration) was not changed: \(obstacle). \(advice)")
      }
      let count = try leaseKeys.authorized().count
      try Terminal.put(
        """
        hosts  \(TerminalText.clean(files.hosts)), which ~/.ssh/config includes
        keys   \(count) in \(TerminalText.clean(leaseKeys.authorizedFile))
        To connect, run ssh lease-NAME with a name from `p2pnode leases`.
        """, to: .output)
    } catch {
      throw Terminal.report("\(error)")
    }
  }
}
