import ArgumentParser
import CommandSupport
import Commands
import NodeAPI
import NodeConsole
import NodeServer

/// `p2pnode receipts`: the console's command, which can also read the store of a stopped node.
package struct ReceiptsCommand: AsyncParsableCommand {
  private static let declaration = CommandCatalog["receipts"]

  package static let configuration = CommandConfiguration(
    commandName: declaration.name, abstract: declaration.summary,
    usage: "p2pnode \(declaration.usage) [--offline] [--data <dir>] [--json]")

  @OptionGroup var line: NodeCommandLine

  @Flag(name: .customLong("offline"), help: "Read the database of a node that is not running.")
  var isOffline = false

  package init() {}

  package func run() async throws {
    let interpreter = CommandInterpreter(line.data.client, in: line.data.directory, format: line.format, mayAsk: false)
    let result: CommandResult
    if isOffline {
      guard line.words.isEmpty else {
        throw ValidationError("\"\(line.words[0])\" cannot be used with --offline")
      }
      do {
        let receipts = try OfflineReceipts.read(dataDirectory: line.data.directory.path).receipts
        result = interpreter.receipts(receipts, scope: .mine)
      } catch {
        result = interpreter.failure(
          kind: "offline", title: "Could not read the database", status: 503, detail: "\(error)")
      }
    } else {
      result = await interpreter.run([Self.declaration.name] + line.words)
    }
    try result.finish()
  }
}
