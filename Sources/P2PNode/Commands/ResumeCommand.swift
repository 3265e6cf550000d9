import ArgumentParser
import NodeAPI
import NodeClient

/// `p2pnode key resume`: lets a node write that waits for the end of its feed.
struct ResumeCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "resume",
    abstract: "Resume a node that is waiting to recover its feed.",
    discussion: """
      A node may have to wait for a peer to tell it where its feed ends before it can trade. `status` shows whether \
      yours is waiting, and the last entry that it has.

      Use this command only if the node has never written a later entry on any machine, for example because it is the \
      market's only node or has never traded. Otherwise it will sign two entries with the same sequence number, and \
      every node will permanently treat it as a fraud.
      """)

  @OptionGroup var data: DataOption

  @Flag(name: .customLong("json"), help: "Print exactly one JSON document.")
  var isJSON = false

  func run() async throws {
    let client = NodeClient(dataDirectory: data.directory.path)
    let key: KeyDocument
    do throws(NodeClientError) {
      key = try await client.call(
        API.resumeKey, body: ResumeRequest(sequence: try await client.call(API.key).sequence - 1))
    } catch {
      if isJSON { try Terminal.put(NodeJSON.text(error.problem, layout: .pretty), to: .output) }
      Terminal.write("error: \(TerminalText.clean(error.description))", to: .error)
      throw ExitCode.failure
    }
    let text = "The node has resumed after entry \(key.sequence - 1) of its feed."
    try Terminal.put(isJSON ? NodeJSON.text(key, layout: .pretty) : text, to: .output)
  }
}
