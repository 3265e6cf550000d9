import ArgumentParser
import NodeServer

/// `p2pnode`: the node, and everything that a person does with it.
@main
struct P2PNode: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "p2pnode",
    abstract: "A node of a peer-to-peer exchange for GPU time.",
    discussion: """
      A first trade: init creates a node, run runs it, and from another terminal console trades on it. The other \
      commands do one thing each and leave; they take the same words as the console, such as
        p2pnode offer 8 h100-sxm-80g at 2.10 for 12h
      """,
    version: Version.text,
    groupedSubcommands: [
      CommandGroup(
        name: "Node",
        subcommands: [
          InitCommand.self, RunCommand.self, ConfigCommand.self, StopCommand.self, DashboardCommand.self,
          KeyCommand.self, WorkerCommand.self,
        ]),
      CommandGroup(
        name: "Running a task",
        subcommands: [LaunchCommand.self, JobsCommand.self, JobCommand.self, TokenCommand.self, MCPCommand.self]),
      CommandGroup(
        name: "Trading",
        subcommands: [
          ConsoleCommand.self, OfferCommand.self, BidCommand.self, AmendCommand.self, CancelCommand.self,
          DevicesCommand.self, QuoteCommand.self, BookCommand.self, DepthCommand.self, IndexCommand.self,
          CandlesCommand.self, OrdersCommand.self, TradesCommand.self, ReceiptsCommand.self, WhyCommand.self,
          WatchCommand.self, ClassesCommand.self, StandingCommand.self, ShedCommand.self,
        ]),
      CommandGroup(
        name: "Using what was bought",
        subcommands: [
          LeasesCommand.self, LeaseCommand.self, SSHCommand.self, SSHConfigCommand.self, ConnectCommand.self,
          ExtendCommand.self,
          EndCommand.self,
        ]),
      CommandGroup(
        name: "Money",
        subcommands: [
          AccountsCommand.self, PayCommand.self, PaidCommand.self, ConfirmCommand.self, DeclineCommand.self,
          CorrectCommand.self, EarningsCommand.self, InvoiceCommand.self,
        ]),
      CommandGroup(
        name: "Checking",
        subcommands: [
          VerifyCommand.self, ExportCommand.self, RecordCommand.self, ProofsCommand.self, StatusCommand.self,
          PeersCommand.self, InsideCommand.self,
        ]),
    ])
}
