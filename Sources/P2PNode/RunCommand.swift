import Administration
import ArgumentParser
import CommandSupport
import Foundation
import Logging
import NodeAPI
import NodeFiles
import NodeServer
import Programs
import Renting

/// `p2pnode run`: runs the node of a data directory until it is told to stop.
struct RunCommand: AsyncParsableCommand, AccessDeclaring {
  static let configuration = CommandConfiguration(
    commandName: "run",
    abstract: "Run the node in this terminal.",
    discussion: """
      Stop it with ^C, SIGTERM or `p2pnode stop`.

      Without --listen the node accepts peers on all interfaces, on the port given with --at when it was created, or \
      else on port 47100 or the next free one. In a market whose bootstrap addresses are all loopback addresses, it \
      listens on this machine only.
      """)

  @OptionGroup var data: DataOption

  @OptionGroup var passphrase: PassphraseOption

  @OptionGroup var settings: ConfigurationOptions

  @Flag(help: "Stop when standard input closes: for a program that starts nodes and must not leave any behind.")
  var stopWithStdin = false

  @Flag(help: "Start with trading paused, to review your orders first. `resume` continues it.")
  var paused: Bool = false

  var access: CommandAccess { .internal }

  func run() async throws {
    OpenFileLimit.raise()
    // Only the node's user may read the files that it creates: store, socket, logs.
    umask(0o077)
    let instruments = NodeInstruments()
    let directory = data.directory
    var log = NodeLog(level: .notice, format: earlyFormat, instruments: instruments)
    do {
      let source = settings.source(directory, genesis: try directory.genesis())
      let configuration = try source.settings()
      log = NodeLog(
        level: configuration.logLevel, format: configuration.logFormat ?? NodeLog.fittingFormat,
        instruments: instruments)
      let personalKeys = SSHUserFiles(home: UserHome.path).publicKeys
      if let change = try LeaseKeys(directory).disableCopies(of: personalKeys) { log.write(.warning, change) }
      let passphrase = passphrase.source
      let options = NodeHost.Options(
        directory: directory, settings: configuration, source: source, stopsWithStandardInput: stopWithStdin,
        startsPaused: paused, passphrase: { try passphrase.read(opening: directory) },
        announce: { Terminal.write($0, to: .output) })
      try await NodeHost(options: options, log: log, instruments: instruments).run()
      log.flush()
    } catch {
      report(error, to: log)
      throw ExitCode.failure
    }
  }

  /// The format of an error before the configuration has been read.
  private var earlyFormat: NodeSettings.LogFormat {
    settings.logFormat.flatMap(NodeSettings.LogFormat.init(rawValue:)) ?? NodeLog.fittingFormat
  }

  /// Reports why the node does not run, as the last line of its log.
  private func report(_ error: any Error, to log: NodeLog) {
    if log.format == .json { log.write(.critical, "error: \(error)") }
    log.flush()
    if log.format == .human { Terminal.write("error: \(TerminalText.clean("\(error)"))", to: .error) }
  }
}
