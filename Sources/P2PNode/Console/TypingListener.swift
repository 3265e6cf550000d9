import Commands
import NodeAPI
import NodeClient
import NodeConsole

/// Previews the order that is being typed, and fetches the names that Tab may be asked for.
struct TypingListener {
  /// The node is asked once the typing has paused for so long.
  private static let pause: Duration = .milliseconds(80)

  let interpreter: CommandInterpreter
  let feed: ConsoleFeed

  func run(_ lines: AsyncStream<String>) async {
    await fetchNames()
    for await line in lines {
      if CommandCompletion.expectsNode(after: line.lowercased().split(separator: " ").map(String.init)) {
        await fetchNames()
      }
      try? await Task.sleep(for: Self.pause)
      guard line == feed.typed else { continue }
      feed.show(await interpreter.preview(ofLine: line), of: line)
    }
  }

  private func fetchNames() async {
    if let names = try? await interpreter.client.call(API.names) { feed.note(names) }
  }
}
