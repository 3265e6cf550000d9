import ArgumentParser
import CommandSupport
import Commands
import Foundation
import Gossip
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeFiles
import NodeServer

/// `p2pnode join`: creates a node in a market, or gives an existing node a new address of its market.
package struct JoinCommand: AsyncParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "join", abstract: "Join a market with an invitation or a network file.",
    discussion: """
      Fetches the network file from the node that the invitation names, checks it against the invitation's id, and \
      creates your node. If the data directory already holds a node of that market, the node only learns the new \
      address. It can keep running meanwhile.
      """)

  @Argument(
    help: ArgumentHelp("An invitation, HOST[:PORT]/ID, or a network file.", valueName: "invitation"),
    completion: .file(extensions: ["json"]))
  var market: String

  @Option(
    name: .customLong("at"),
    help: ArgumentHelp(
      "The address at which others reach this machine, so that they can join through it.", valueName: "host[:port]"))
  var address: String?

  @OptionGroup var setup: NodeSetup

  package init() {}

  package func run() async throws {
    try await setup.reportingFailure(title: "Could not join the market") {
      let own = try address.map { try Invitation.address($0) }
      let source = try MarketSource(market)
      let directory = setup.data.directory
      let holdsNode = access(directory.identityFile, F_OK) == 0 && access(directory.networkFile, F_OK) == 0
      if holdsNode {
        try await updateNode(in: directory, from: source, own: own)
      } else {
        try await createNode(from: source, own: own)
      }
    }
  }

  private func createNode(from source: MarketSource, own: PeerAddress?) async throws {
    var addresses = MarketAddresses()
    addresses.own = own
    let (genesis, address) = try await source.fetch()
    if let address { addresses.add([address]) }
    try setup.createNode(in: genesis, from: address.map { "the network file of \($0)" } ?? market, addresses: addresses)
  }

  private func updateNode(in directory: DataDirectory, from source: MarketSource, own: PeerAddress?) async throws {
    let genesis = try directory.genesis()
    // This refuses another user's directory before anything is written to it.
    let node = try IdentityFile.nodeID(inDirectory: directory.path)
    let otherMarket = JoinError.directoryInUse(path: directory.path, networkName: genesis.name)
    var addresses = try MarketAddresses(in: directory)
    switch source {
    case .file(let given):
      guard given.networkID == genesis.networkID else { throw otherMarket }
      addresses.add(given.bootstrapAddresses.filter { !genesis.bootstrapAddresses.contains($0) })
    case .invitation(let invitation):
      guard invitation.network == genesis.networkID else { throw otherMarket }
      try await InvitationClient(invitation).confirm()
      addresses.add([invitation.address])
    }
    let hasMoved = own != nil && own != addresses.own
    addresses.own = own ?? addresses.own
    try addresses.save(in: directory)
    let next = await notifyNode(in: directory, hasMoved: hasMoved)
    let advice = ["This node is already a member of the market. Its addresses are updated.", next]
    try setup.report(node: node, in: genesis, addresses: addresses, advice: advice)
  }

  /// Makes a running node dial the saved addresses.
  ///
  /// - Returns: what is left for its owner to do.
  private func notifyNode(in directory: DataDirectory, hasMoved: Bool) async -> String {
    do throws(NodeClientError) {
      _ = try await NodeClient(dataDirectory: directory.path).call(API.reloadPeers)
    } catch {
      if case .noNode = error { return setup.runAdvice }
      let reason = TerminalText.clean(error.description)
      Terminal.write("warning: the running node did not accept the addresses: \(reason)", to: .error)
      return "Restart the node to use them."
    }
    return hasMoved ? "Restart the node so that it listens at its new address." : "The running node is dialling them."
  }
}
