import ArgumentParser
import CommandSupport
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
  @OptionGroup var output: OutputOption

  func run() async throws {
    let client = data.client
    let key: KeyDocument
    do throws(NodeClientError) {
      key = try await client.call(
        API.resumeKey, body: ResumeRequest(sequence: try await client.call(API.key).sequence - 1))
    } catch {
      throw try output.report(error.problem)
    }
    try output.put(key, text: "The node has resumed after entry \(key.sequence - 1) of its feed.")
  }
}
