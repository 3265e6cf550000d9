import ArgumentParser
import CommandSupport
import NodeAPI

/// The options of `rent`, `launch` and `serve` that say what a machine must have.
struct MachineOptions: ParsableArguments {
  @Option(help: .minimum(.cores)) var cores: String?
  @Option(help: .minimum(.memory)) var ram: String?
  @Option(help: .minimum(.disk)) var disk: String?
  @Option(help: .minimum(.bandwidth)) var bandwidth: String?
  @Option(help: .minimum(.driver)) var driver: String?
  @Option(help: .minimum(.cuda)) var cuda: String?
  @Option(help: .minimum(.compute)) var compute: String?
  @Option(help: .minimum(.usableVRAM)) var usableVram: String?
  @Option(help: .minimum(.vramSpeed)) var vramSpeed: String?
  @Option(help: .minimum(.diskSpeed)) var diskSpeed: String?
  @Flag(name: [.customLong("measured"), .long], help: "Accept only measured figures, not declared ones.")
  var probed: Bool = false

  func demand() throws -> MachineDemand {
    var all = MachineDemand()
    all.isMeasuredOnly = probed
    for figure in MachineDemand.Figure.allCases {
      guard let text = text(for: figure) else { continue }
      guard let one = MachineDemand(figure, atLeast: text) else {
        throw CommandFailure("--\(figure.word)", is: text, allowed: figure.allowed)
      }
      all = all.combined(with: one)
    }
    return all
  }

  private func text(for figure: MachineDemand.Figure) -> String? {
    switch figure {
    case .cores: cores
    case .memory: ram
    case .disk: disk
    case .bandwidth: bandwidth
    case .driver: driver
    case .cuda: cuda
    case .compute: compute
    case .usableVRAM: usableVram
    case .vramSpeed: vramSpeed
    case .diskSpeed: diskSpeed
    }
  }
}

extension ArgumentHelp {
  fileprivate static func minimum(_ figure: MachineDemand.Figure) -> ArgumentHelp {
    ArgumentHelp(figure.requirement.help, valueName: "\(figure.requirement.kind)")
  }
}
