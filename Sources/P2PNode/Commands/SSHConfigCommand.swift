import ArgumentParser
import NodeAPI
import NodeServer
import WorkerProtocol

/// `p2pnode ssh-config`: tells the user's `ssh` how to reach leases.
struct SSHConfigCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ssh-config", abstract: "Let ssh, scp, rsync and editors reach leases by their names.",
    discussion: """
      Writes the hosts lease-* to a file of their own in ~/.ssh, and includes it at the beginning of ~/.ssh/config. They \
      belong to one node: with another --data, to that one from then on. Your public keys in ~/.ssh, and those given \
      here, may come into what the node rents from then on; ssh/authorized_keys in its directory lists them.

      Example: p2pnode ssh-config
      Example: p2pnode ssh-config --key colleague.pub
      """)

  @OptionGroup var data: DataOption

  @Option(
    name: .customLong("key"),
    help: ArgumentHelp("A file with a further public key that may come in.", valueName: "file"),
    completion: .file(extensions: ["pub"]))
  var keys: [String] = []

  @Flag(name: .customLong("print"), help: "Only print the hosts, for a configuration that you write yourself.")
  var isPrinted = false

  func run() throws {
    do {
      let hosts = try SSHHosts(data.directory)
      if isPrinted { return try Terminal.put(hosts.text.dropLast().description, to: .output) }
      _ = try data.directory.genesis()
      let files = SSHUserFiles(home: UserHome.path)
      var further: [SSHPublicKey] = []
      for path in keys { further += try SSHUserFiles.keys(in: path) }
      let leaseKeys = LeaseKeys(data.directory)
      try leaseKeys.prepare(adding: files.publicKeys() + further)
      try files.write(hosts)
      if let obstacle = files.includeHosts() { throw NotIncluded(files: files, why: obstacle) }
      let count = leaseKeys.authorized().count
      try Terminal.put(
        """
        hosts  \(TerminalText.clean(files.hosts)), which ~/.ssh/config includes
        keys   \(count) in \(TerminalText.clean(leaseKeys.authorizedFile))
        Use a lease: ssh lease-52c1, with its name in `p2pnode leases`
        """, to: .output)
    } catch {
      Terminal.write("error: \(TerminalText.clean("\(error)"))", to: .error)
      throw ExitCode.failure
    }
  }
}

/// The hosts are written, and the user's configuration does not include them.
private struct NotIncluded: Error, CustomStringConvertible {
  let files: SSHUserFiles
  let why: String

  var description: String {
    "\(files.configuration) was left as it is: \(why). Put this line at its beginning: \(SSHUserFiles.include)"
  }
}
