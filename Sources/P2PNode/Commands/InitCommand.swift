import ArgumentParser
import Foundation
import Market
import NodeAPI
import NodeCrypto
import NodeServer

/// `p2pnode init`: creates a node in a new data directory.
struct InitCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "init", abstract: "Create a node: its identity and its copy of the network file.",
    discussion: """
      In a directory that holds an identity.key and no network.json, the node goes on with that key and its passphrase: \
      this is how a node is restored from its key alone.
      """)

  @Option(
    name: .customLong("network"), help: ArgumentHelp("The genesis file of the network to join.", valueName: "file"),
    completion: .file(extensions: ["json"]))
  var networkFile: String

  @OptionGroup var data: DataOption

  @OptionGroup var passphrase: PassphraseOption

  @Flag(name: .customLong("json"), help: "Print exactly one JSON document.")
  var isJSON = false

  func run() async throws {
    try ProcessHardening.disableCoreDumps()
    let directory = data.directory
    let created: NodeCreation.Created
    do {
      created = try NodeCreation.create(
        networkFile: networkFile, directory: directory,
        passphrase: { () throws(PassphraseError) in
          try passphrase.source.read(isNew: true)
        })
    } catch {
      let problem = ProblemDocument(
        type: "urn:p2pnode:init", title: "The node was not created", status: 400, detail: error.description)
      if isJSON { try Terminal.put(NodeJSON.text(problem, layout: .pretty), to: .output) }
      Terminal.write("error: \(TerminalText.clean(problem.detail))", to: .error)
      throw ExitCode.failure
    }
    do { try LeaseKeys(directory).prepare(adding: SSHUserFiles(home: UserHome.path).publicKeys()) } catch {
      Terminal.write("warning: no ssh key for what it rents: \(TerminalText.clean("\(error)"))", to: .error)
    }
    if let peculiarity = created.peculiarity {
      Terminal.write(
        """
        warning: \(TerminalText.clean(networkFile)) has \(peculiarity). A network's id follows from the exact bytes, so \
        nodes whose file has not are in another market. Compare the id with theirs.
        """, to: .error)
    }
    guard !isJSON else {
      let document = InitDocument(data: directory.path, network: created.network.hex, node: created.node.hex)
      try Terminal.put(NodeJSON.text(document, layout: .pretty), to: .output)
      return
    }
    let advice =
      created.isRestored
      ? "The node goes on with the key in \(directory.identityFile). It gets its feed back from its peers, and writes "
        + "nothing before that."
      : "Keep a copy of \(directory.identityFile) and remember its passphrase: without both, the node is lost."
    try Terminal.put(
      """
      node     \(created.node)
      network  \(TerminalText.clean(created.networkName)), \(created.network)
      data     \(directory.path)

      \(advice)
      Next: p2pnode run --data \(directory.path.shellWord)
      """, to: .output)
  }
}

/// What `init --json` prints.
private struct InitDocument: Encodable {
  let data: String
  let network: String
  let node: String
}
