import ArgumentParser
import NodeAPI

/// The options that require a promised speed.
struct SpeedOptions: ParsableArguments {
  @Option(help: ArgumentHelp("The minimum promised compute of each GPU.", valueName: "Gop/s"))
  var compute: String?
  @Option(help: ArgumentHelp("The minimum promised usable memory of each GPU.", valueName: "GB"))
  var usableVram: String?
  @Option(help: ArgumentHelp("The minimum promised memory bandwidth of each GPU.", valueName: "GB/s"))
  var vramSpeed: String?
  @Option(help: ArgumentHelp("The minimum promised disk speed.", valueName: "GB/s"))
  var diskSpeed: String?

  var values: [(MachineDemand.Figure, String?)] {
    [(.compute, compute), (.usableVRAM, usableVram), (.vramSpeed, vramSpeed), (.diskSpeed, diskSpeed)]
  }
}
