import ArgumentParser
import CommandSupport
import Foundation
import NodeClient

/// `p2pnode mcp`: the Model Context Protocol on standard input and output, one JSON-RPC message per line.
package struct MCPCommand: ReportingCommand, AccessDeclaring {
  package static let configuration = CommandConfiguration(
    commandName: "mcp", abstract: "Let an AI agent run jobs within a token's budget.",
    discussion:
      "Starts an MCP server that uses the token in P2PNODE_TOKEN. "
      + "The agent can only upload files from the current directory and its subdirectories."
  )

  @OptionGroup var data: DataOption

  package init() {}

  package var access: CommandAccess { .token }

  package func perform() async throws {
    let client = data.client
    guard client.token != nil else {
      throw CommandFailure("P2PNODE_TOKEN is not set; create a token with: p2pnode token create --spend 20/day")
    }
    let server = MCPServer(runTool: { try await $0.call($1, client) }, send: { Self.write($0) })
    await withCheckedContinuation { (endOfInput: CheckedContinuation<Void, Never>) in
      // On its own thread, the reader answers pings even while tools block every thread of the task pool.
      let reader = Thread {
        while let line = readLine() { server.receive(line) }
        endOfInput.resume()
      }
      // Decoding recurses once for each level of nesting.
      reader.stackSize = 8 << 20
      reader.start()
    }
    await server.finish()
  }

  private static func write(_ message: JSONValue) {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    do {
      try FileHandle.standardOutput.write(contentsOf: encoder.encode(message) + [0x0A])
    } catch {
      exit(withError: CommandFailure("cannot write to the client: \(error.localizedDescription)"))
    }
  }
}
