import ArgumentParser

@main
struct Simulate: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "simulate",
    abstract: "Run thousands of real nodes on a virtual clock, network and disk.",
    subcommands: [Seeds.self, Figures.self, Report.self, Explore.self, Ledger.self], defaultSubcommand: Seeds.self)
}
