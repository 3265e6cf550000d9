import ArgumentParser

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

  @OptionGroup var setup: NodeSetup

  func run() async throws {
    try await setup.reportingFailure {
      try setup.createNode(in: try NodeCreation.genesis(inFile: networkFile), from: networkFile)
    }
  }
}
