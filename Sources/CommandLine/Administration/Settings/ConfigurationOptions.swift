import ArgumentParser
import Foundation
import Market
import NodeFiles
import NodeServer

/// The settings that have a flag. Flags take precedence over the environment, `config.yaml` and the defaults.
package struct ConfigurationOptions: ParsableArguments {
  @Option(help: ArgumentHelp("The address to listen on for peers. Port 0 picks a free port.", valueName: "host:port"))
  var listen: String?

  @Option(help: ArgumentHelp("This node's public host name or address, if it is behind NAT.", valueName: "host"))
  var advertise: String?

  @Option(
    name: .customLong("peer"),
    help: ArgumentHelp(
      "Connect to this node first, instead of the market's bootstrap addresses.", valueName: "host:port"))
  var peers: [String] = []

  @Option(
    help: ArgumentHelp(
      "Also serve the dashboard and the API at this local address, protected by a token. Port 0 picks a free port.",
      valueName: "host:port"))
  var http: String?

  @Flag(
    inversion: .prefixedNo,
    help: "Allow --http to listen on a non-local address. It is not encrypted, so put a TLS proxy in front of it.")
  var httpAllowRemote: Bool?

  @Option(
    name: .customLong("http-name"),
    help: ArgumentHelp("Another host name that browsers may use to reach --http.", valueName: "host:port"))
  var httpNames: [String] = []

  @Option(
    help: ArgumentHelp(
      "The socket of p2pnode worker, which runs leases. Without it, you give renters access manually.",
      valueName: "path"))
  var worker: String?

  @Option(
    help: ArgumentHelp(
      "trace, debug, info, notice, warning, error or critical (default: notice).", valueName: "level"))
  var logLevel: String?

  @Option(
    help: ArgumentHelp(
      "human, json, or auto: human on a terminal, JSON lines otherwise (default: auto).", valueName: "format"))
  package var logFormat: String?

  @Flag(
    inversion: .prefixedNo,
    help: "Keep and serve the full history of other nodes' feeds, instead of pruning it at checkpoints.")
  var keepHistory: Bool?

  package init() {}

  /// The values on the command line, by the settings' names.
  var texts: [String: [String]] {
    var texts: [String: [String]] = [:]
    texts[ConfigurationKey.listen.name] = listen.map { [$0] }
    texts[ConfigurationKey.advertise.name] = advertise.map { [$0] }
    texts[ConfigurationKey.peers.name] = peers.isEmpty ? nil : peers
    texts[ConfigurationKey.http.name] = http.map { [$0] }
    texts[ConfigurationKey.httpAllowRemote.name] = httpAllowRemote.map { ["\($0)"] }
    texts[ConfigurationKey.httpNames.name] = httpNames.isEmpty ? nil : httpNames
    texts[ConfigurationKey.worker.name] = worker.map { [$0] }
    texts[ConfigurationKey.logLevel.name] = logLevel.map { [$0] }
    texts[ConfigurationKey.logFormat.name] = logFormat.map { [$0] }
    texts[ConfigurationKey.keepHistory.name] = keepHistory.map { ["\($0)"] }
    return texts
  }

  /// The source of the settings of the node in `directory`.
  package func source(
    _ directory: DataDirectory, genesis: Genesis,
    environment: [String: String] = ProcessInfo.processInfo.environment
  ) -> ConfigurationSource {
    ConfigurationSource(
      flags: texts, environment: environment, path: directory.configurationFile, genesis: genesis)
  }
}
