import ArgumentParser
import CommandSupport
import Foundation
import Gossip
import Market
import NodeAPI
import NodeCrypto
import NodeFiles

/// The options and steps that `init`, `join` and `network create` share.
package struct NodeSetup: ParsableArguments {
  /// What these commands print with `--json`.
  private struct Document: Encodable {
    let data: String
    let network: String
    let node: String
    let invitation: String?
  }

  @OptionGroup package var data: DataOption

  @OptionGroup var passphrase: PassphraseOption
  @OptionGroup package var output: OutputOption

  package init() {}

  /// Runs a command's steps and reports their failure, with `--json` also as a problem document.
  package func reportingFailure(title: String = "The node was not created", _ steps: () async throws -> Void)
    async throws
  {
    try ProcessHardening.disableCoreDumps()
    do {
      try await steps()
    } catch {
      throw try output.report(error, kind: "init", title: title, status: 400)
    }
  }

  /// Creates the node and prints what it is and what to do next.
  ///
  /// - Parameter source: where the network file came from.
  package func createNode(in genesis: Genesis, from source: String, addresses: MarketAddresses = MarketAddresses())
    throws
  {
    let directory = data.directory
    let created = try NodeCreation.create(
      genesis, from: source, addresses: addresses, directory: directory,
      passphrase: { () throws(PassphraseError) in try passphrase.source.read(isNew: true) })
    do { try LeaseKeys(directory).prepare() } catch {
      Terminal.write("warning: could not create the SSH key for leases: \(TerminalText.clean("\(error)"))", to: .error)
    }
    if let peculiarity = created.peculiarity {
      Terminal.write(
        """
        warning: \(TerminalText.clean(source)) has \(peculiarity). A market's id depends on the file's exact \
        bytes, so nodes with a different file are in another market. Compare your id with theirs.
        """, to: .error)
    }
    let advice =
      created.isRestored
      ? "The node continues with the key in \(directory.identityFile). It recovers its history from its peers before it "
        + "trades again."
      : "Back up \(directory.identityFile), and remember its passphrase. If you lose either, you lose the node."
    // A node with a public address is a market's server, which others are waiting for.
    let next = addresses.own == nil ? memberAdvice : "Next: sudo p2pnode network serve\(dataOption)"
    try report(node: created.node, in: genesis, addresses: addresses, advice: [advice, next])
  }

  /// The line that says how to start the node.
  package var runAdvice: String { "Next: p2pnode run\(dataOption)" }

  /// What a new member can do next.
  private var memberAdvice: String {
    """

    To rent a GPU:      p2pnode rent\(dataOption)
    To sell your GPUs:  sudo p2pnode provide\(dataOption)
    To only trade:      p2pnode run\(dataOption)
    """
  }

  private var dataOption: String { data.named.map { " --data \($0.path.shellWord)" } ?? "" }

  /// Prints the node, its market and, if it has a public address, the invitation.
  package func report(node: NodeID, in genesis: Genesis, addresses: MarketAddresses, advice: [String]) throws {
    data.directory.warnAboutFileSystem()
    let path = data.directory.path
    let invitation = addresses.own.map { Invitation(address: $0, network: genesis.networkID) }
    let document = Document(
      data: path, network: genesis.networkID.hex, node: node.hex, invitation: invitation?.description)
    // On a terminal, the name and the id do not fit on one line.
    let separator = Terminal.width(of: .output) == nil ? ", " : "\n         "
    var lines = [
      "node     \(node)",
      "market   \(TerminalText.clean(genesis.name))\(separator)\(genesis.networkID)",
      "data     \(path)",
      "",
    ]
    if let invitation {
      lines += [
        "Once this node is running and TCP port \(invitation.address.port) is open, others can join with:",
        "  p2pnode join \(invitation.description.shellWord)",
        "",
      ]
    }
    try output.put(document, text: Terminal.wrapped((lines + advice).joined(separator: "\n"), for: .output))
  }
}
