import ArgumentParser
import NodeAPI
import NodeServer

/// `p2pnode`: the node, and everything that a person does with it.
@main
struct P2PNode: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "p2pnode",
    abstract: "A node of a peer-to-peer exchange for GPU time.",
    discussion: """
      A first trade: join creates a node, run runs it, and from another terminal console trades on it. The other \
      commands do one thing each and leave; they take the same words as the console, such as
        p2pnode offer 8 h100-sxm-80g at 2.10 for 12h
      """,
    version: Version.text,
    groupedSubcommands: HelpSection.groups(sections))

  private static let sections = [
    HelpSection(
      "Node",
      [
        .command(JoinCommand.self), .command(NetworkCommand.self), .command(InitCommand.self),
        .command(RunCommand.self), .command(ConfigCommand.self), .declared("stop"),
        .command(DashboardCommand.self), .command(KeyCommand.self), .command(WorkerCommand.self),
      ]),
    HelpSection(
      "Running a task",
      [
        .command(LaunchCommand.self), .command(JobsCommand.self), .command(JobCommand.self),
        .command(TokenCommand.self), .command(MCPCommand.self),
      ]),
    HelpSection(
      "Trading",
      [
        .command(ConsoleCommand.self), .command(OfferCommand.self), .topic(.orders), .declared("devices"),
        .topic(.market), .command(ReceiptsCommand.self), .declared("why"), .declared("watch"), .declared("classes"),
        .command(StandingCommand.self), .topic(.standing),
      ]),
    HelpSection(
      "Using what was bought",
      [
        .declared("leases"), .declared("lease"), .command(SSHCommand.self), .command(SSHConfigCommand.self),
        .command(ConnectCommand.self), .topic(.leases),
      ]),
    HelpSection("Money", [.topic(.money), .command(InvoiceCommand.self)]),
    HelpSection("Reselling and financing", [.topic(.portfolio)]),
    HelpSection(
      "Checking",
      [
        .declared("verify"), .command(ExportCommand.self), .declared("record"), .declared("proofs"),
        .declared("status"), .topic(.inspection), .command(InsideCommand.self),
      ]),
  ]
}
