import ArgumentParser
import CommandSupport
import Foundation
import NodeAPI
import NodeConsole
import NodeFiles
import NodeServer
import WorkerProtocol

/// `p2pnode config`: shows the settings that a node started now would have, and where each value comes from.
package struct ConfigCommand: AsyncParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "config", abstract: "Show each setting and where its value comes from.",
    discussion: """
      Flags of run take precedence over environment variables (such as P2PNODE_LISTEN), which take precedence over \
      config.yaml in the data directory. This command validates the settings as run does. \
      docs/reference/SETTINGS.md describes each one.
      """)

  @OptionGroup var data: DataOption

  @OptionGroup var options: ConfigurationOptions
  @OptionGroup var output: OutputOption

  @Flag(help: "Show the table of images and versions instead, as JSON.") var software = false

  package init() {}

  package func run() async throws {
    if software { return try showSoftware() }
    let layers: ConfigurationLayers
    do {
      let directory = data.directory
      let source = options.source(directory, genesis: try directory.genesis())
      layers = try source.layers()
      for warning in try NodeSettings(layers, genesis: source.genesis).warnings {
        Terminal.write("warning: \(TerminalText.clean(warning))", to: .error)
      }
    } catch {
      throw try output.report(error, kind: "config", title: "Invalid configuration", status: 400)
    }
    let rows = layers.entries.map(SettingDocument.init)
    var table = TextTable(["SETTING", "VALUE", "FROM"])
    for row in rows {
      table.append([
        .init(row.key, .cyan), row.values.isEmpty ? .init("-", .dim) : .init(row.values.joined(separator: ",")),
        .init(row.place ?? row.from ?? "-", row.from == "default" ? .dim : .plain),
      ])
    }
    try output.put(rows, text: table.render(colours: Terminal.showsColours(.output), width: Terminal.width))
  }

  private func showSoftware() throws {
    let table: SoftwareTable
    do { table = try .load() } catch {
      throw try output.report(error, kind: "config", title: "Invalid configuration", status: 400)
    }
    try Terminal.put(NodeJSON.text(table, layout: .pretty), to: .output)
  }
}

/// One setting as `config --json` prints it.
private struct SettingDocument: Encodable {
  let key: String
  /// One value, several of a list, or none.
  let values: [String]
  /// `flag`, `environment`, `file` or `default`; left out without a value.
  let from: String?
  /// The flag, the variable, or the file with the line.
  let place: String?
  let allowed: String
  /// Whether a running node takes a new value on SIGHUP.
  let reloadable: Bool

  init(_ entry: ConfigurationLayers.Entry) {
    key = entry.key.name
    values = entry.texts
    from = entry.layer?.name
    place = entry.location
    allowed = entry.key.allowed
    reloadable = entry.key.isReloadable
  }
}
