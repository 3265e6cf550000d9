import Administration
import ArgumentParser
import Commands
import NodeFiles
import Renting

/// `p2pnode`: the node, and everything that a person does with it.
@main
struct P2PNode: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "p2pnode",
    abstract: "Rent and sell GPU time, with no operator in between.",
    discussion: """
      Join a market, then rent a GPU or sell your own:
        p2pnode join INVITATION
        p2pnode rent 4090 --for 2h
        sudo p2pnode provide
      """,
    version: Version.text,
    groupedSubcommands: HelpSection.groups(sections))

  /// The commands that `--help` lists.
  static let everydaySection = HelpSection(
    title: "Everyday",
    entries: [
      .command(JoinCommand.self), .command(ConsoleCommand.self), .command(RentCommand.self),
      .command(LaunchCommand.self), .declared("leases"),
      .command(SSHCommand.self), .declared("extend"), .declared("end"), .declared("pay"),
      .command(ProvideCommand.self), .command(DashboardCommand.self), .declared("status"),
    ])

  private static let sections = [
    everydaySection,
    HelpSection(
      title: "Node",
      entries: [
        .command(NetworkCommand.self), .command(InitCommand.self),
        .command(RunCommand.self), .command(ConfigCommand.self), .declared("reload"), .declared("stop"),
        .command(BackupCommand.self), .command(RestoreCommand.self), .command(UnpackCommand.self),
        .command(KeyCommand.self),
        .command(WorkerCommand.self),
        .command(BlockCommand.self),
      ]),
    HelpSection(
      title: "Running a task",
      entries: [
        .command(JobsCommand.self), .command(JobCommand.self),
        .command(ServeCommand.self), .command(ServicesCommand.self), .command(ServiceCommand.self),
        .command(TokenCommand.self), .command(MCPCommand.self),
      ]),
    HelpSection(
      title: "Trading",
      entries: [
        .command(DeskSubcommand.self), .topic(.desk), .command(OfferCommand.self), .command(BidCommand.self),
        .topic(.orders), .declared("devices"),
        .topic(.market), .command(ReceiptsCommand.self), .declared("why"), .declared("watch"), .declared("classes"),
        .command(StandingCommand.self), .topic(.standing),
      ]),
    HelpSection(
      title: "Using a lease",
      entries: [
        .declared("lease"), .command(OpenCommand.self), .command(TemplatesCommand.self),
        .command(WorkspacesCommand.self),
        .command(WorkspaceCommand.self), .command(SSHConfigCommand.self),
        .command(ConnectCommand.self), .topic(.leases),
      ]),
    HelpSection(title: "Money", entries: [.topic(.money), .command(StatementCommand.self)]),
    HelpSection(title: "Reselling and financing", entries: [.topic(.portfolio)]),
    HelpSection(
      title: "Checking",
      entries: [
        .declared("verify"), .command(ExportCommand.self), .declared("record"), .declared("proofs"),
        .topic(.inspection), .command(InsideCommand.self),
      ]),
  ]
}
