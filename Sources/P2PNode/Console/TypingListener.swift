import Commands
import NodeAPI
import NodeClient
import NodeConsole

/// Previews the order that is being typed, and fetches the names that Tab may be asked for.
struct TypingListener {
  /// The node is asked once the typing has paused for so long.
  private static let pause: Duration = .milliseconds(80)
  private static let refreshPause: Duration = .seconds(1)

  let interpreter: CommandInterpreter
  let feed: ConsoleFeed

  func run(_ lines: AsyncStream<String>) async {
    await fetchNames()
    for await line in lines {
      if CommandCompletion.expectsNode(after: line.lowercased().split(separator: " ").map(String.init)) {
        await fetchNames()
      }
      try? await Task.sleep(for: Self.pause)
      if line == feed.typed { await preview(line) }
    }
  }

  /// The book changes while a line stands still.
  func keepPreviewCurrent() async {
    while (try? await Task.sleep(for: Self.refreshPause)) != nil {
      if case let line = feed.typed, !line.isEmpty { await preview(line) }
    }
  }

  private func preview(_ line: String) async { feed.show(await interpreter.preview(ofLine: line), of: line) }

  private func fetchNames() async {
    if let names = try? await interpreter.client.call(API.names) { feed.note(names) }
  }
}
