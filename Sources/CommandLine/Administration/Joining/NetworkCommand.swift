import ArgumentParser
import CommandSupport
import Commands
import Gossip
import Market
import NodeCrypto
import NodeFiles

/// `p2pnode network`: starting a market, and inviting others to it.
package struct NetworkCommand: ParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "network", abstract: "Create a market, serve it, or print its invitation.",
    subcommands: [Create.self, NetworkServeCommand.self, Invite.self])

  /// `p2pnode network create`.
  struct Create: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "create", abstract: "Create a market and its first node, and print the invitation.",
      discussion: """
        Run this on a machine that others can reach. Its node introduces members to each other and has no special \
        rights. The market's name, currency and slot length cannot be changed later; its address can.
        """)

    @Argument(help: "The market's name.")
    var name: String

    @Option(
      name: .customLong("at"),
      help: ArgumentHelp(
        "The address at which others reach this machine (default port: 47100).", valueName: "host[:port]"))
    var address: String

    @Option(help: ArgumentHelp("The currency of all prices (default: USD).", valueName: "code"))
    var currency: String?

    @Option(help: ArgumentHelp("The unit of delivery time (default: 60).", valueName: "seconds"))
    var slotSeconds: Int64?

    @Option(help: .hidden) var format: Int?

    @OptionGroup var setup: NodeSetup

    /// The manual of 0.3.0 has `--format 3` in its first command.
    func validate() throws {
      guard let format, format != 3 else { return }
      throw ValidationError("Every market now has the same rules, so leave out --format.")
    }

    func run() async throws {
      try await setup.reportingFailure(title: "The market was not created") {
        let own = try Invitation.address(address)
        let genesis = try Genesis(
          name: name, nonce: Sodium.randomBytes(count: 16), currency: currency, slotSeconds: slotSeconds,
          bootstrap: own.description)
        var addresses = MarketAddresses()
        addresses.own = own
        try setup.createNode(in: genesis, from: name, addresses: addresses)
      }
    }
  }

  /// `p2pnode network invite`.
  struct Invite: ReportingCommand {
    static let configuration = CommandConfiguration(
      commandName: "invite", abstract: "Print the invitation that others pass to p2pnode join.",
      discussion: """
        It names this node if it was given an address with --at, and otherwise the member that it last joined through.
        """)

    @OptionGroup var data: DataOption
    @OptionGroup var output: OutputOption

    var json: Bool { output.isJSON }

    func perform() async throws {
      let invitation = try MarketAddresses(in: data.directory).invitation(to: try data.directory.genesis())
      let document = ["invitation": invitation.description, "network": invitation.network.hex]
      try show(document, asJSON: json, invitation.description)
    }
  }

  package init() {}
}
