import ArgumentParser
import Foundation
import Gossip
import Market
import NodeAPI
import NodeCrypto
import NodeServer

/// The options and steps that `init`, `join` and `network create` share.
struct NodeSetup: ParsableArguments {
  /// What these commands print with `--json`.
  private struct Document: Encodable {
    let data: String
    let network: String
    let node: String
    let invitation: String?
  }

  @OptionGroup var data: DataOption

  @OptionGroup var passphrase: PassphraseOption

  @Flag(name: .customLong("json"), help: "Print exactly one JSON document.")
  var isJSON = false

  /// Runs a command's steps and reports their failure, with `--json` also as a problem document.
  func reportingFailure(title: String = "The node was not created", _ steps: () async throws -> Void) async throws {
    try ProcessHardening.disableCoreDumps()
    do {
      try await steps()
    } catch {
      let problem = ProblemDocument(type: "urn:p2pnode:init", title: title, status: 400, detail: "\(error)")
      if isJSON { try Terminal.put(NodeJSON.text(problem, layout: .pretty), to: .output) }
      Terminal.write("error: \(TerminalText.clean(problem.detail))", to: .error)
      throw ExitCode.failure
    }
  }

  /// Creates the node and prints what it is and what to do next.
  ///
  /// - Parameter source: where the network file came from.
  func createNode(in genesis: Genesis, from source: String, addresses: MarketAddresses = MarketAddresses()) throws {
    let directory = data.directory
    let created = try NodeCreation.create(
      genesis, from: source, addresses: addresses, directory: directory,
      passphrase: { () throws(PassphraseError) in try passphrase.source.read(isNew: true) })
    do { try LeaseKeys(directory).prepare(adding: SSHUserFiles(home: UserHome.path).publicKeys()) } catch {
      Terminal.write("warning: no ssh key for what it rents: \(TerminalText.clean("\(error)"))", to: .error)
    }
    if let peculiarity = created.peculiarity {
      Terminal.write(
        """
        warning: \(TerminalText.clean(source)) has \(peculiarity). A network's id follows from the exact bytes, so \
        nodes whose file has not are in another market. Compare the id with theirs.
        """, to: .error)
    }
    let advice =
      created.isRestored
      ? "The node continues with the key in \(directory.identityFile). It gets its feed back from its peers, and writes "
        + "nothing before that."
      : "Keep a copy of \(directory.identityFile) and remember its passphrase: without both, the node is lost."
    try report(node: created.node, in: genesis, addresses: addresses, advice: [advice, runAdvice])
  }

  /// The line that says how to start the node.
  var runAdvice: String { "Next: p2pnode run --data \(data.directory.path.shellWord)" }

  /// Prints the node, its market and, if it has a public address, the invitation.
  func report(node: NodeID, in genesis: Genesis, addresses: MarketAddresses, advice: [String]) throws {
    let path = data.directory.path
    let invitation = addresses.own.map { Invitation(address: $0, network: genesis.networkID) }
    guard !isJSON else {
      let document = Document(
        data: path, network: genesis.networkID.hex, node: node.hex, invitation: invitation?.description)
      return try Terminal.put(NodeJSON.text(document, layout: .pretty), to: .output)
    }
    var lines = [
      "node     \(node)",
      "network  \(TerminalText.clean(genesis.name)), \(genesis.networkID)",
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
    try Terminal.put((lines + advice).joined(separator: "\n"), to: .output)
  }
}
