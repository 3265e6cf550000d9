import ArgumentParser

/// `p2pnode init`: creates a node in a new data directory.
package struct InitCommand: AsyncParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "init", abstract: "Create a node from a market's network file.",
    discussion: """
      To restore a node from its key alone, run init in a directory that contains identity.key but no network.json. \
      The node keeps that key and its passphrase.
      """)

  @Option(
    name: .customLong("network"), help: ArgumentHelp("The network file of the market to join.", valueName: "file"),
    completion: .file(extensions: ["json"]))
  var networkFile: String

  @OptionGroup var setup: NodeSetup

  package init() {}

  package func run() async throws {
    try await setup.reportingFailure {
      try setup.createNode(in: try NodeCreation.genesis(inFile: networkFile), from: networkFile)
    }
  }
}
