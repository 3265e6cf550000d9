import CommandSupport
import NodeAPI
import NodeClient
import NodeConsole

/// A screen that shows changing text until the user leaves it.
protocol LiveScreen: Sendable {
  /// Shows the text of `frame`, and updates it after each change and at least once a second. Returns when the user
  /// leaves or the task is cancelled.
  ///
  /// - Parameters:
  ///   - title: the first line.
  ///   - changes: calls its argument after each change until it is cancelled.
  ///   - frame: the text below the title, for the given number of rows.
  func show(
    title: String, changes: @escaping @Sendable (@escaping @Sendable () -> Void) async -> Void,
    frame: @escaping @Sendable (_ rows: Int) async -> String
  ) async
}

/// `watch`: shows a command's answer and keeps it up to date.
extension CommandInterpreter {
  /// The pause before reconnecting to a node that does not answer.
  package static let reconnectPause = Duration.seconds(1)

  func watch(_ command: Command, words: [String]) async -> CommandResult {
    let line = words.joined(separator: " ")
    guard let screen, format == .text(colours: colours) || screen is PipedScreen else {
      return failure(
        kind: "no-terminal", title: "No terminal", status: 400,
        detail: "here, watch needs a terminal and no --json. To follow the answer in a pipe: p2pnode watch \(line)")
    }
    await screen.show(title: line) { changed in
      await self.listen(command, changed)
    } frame: { rows in
      let result: CommandResult
      do { result = try await perform(command.fitting(rows: rows), words: words) } catch { result = failure(error) }
      return result.failure ?? result.output
    }
    return CommandResult()
  }

  /// Calls `changed` when the answer may have changed.
  private func listen(_ command: Command, _ changed: @escaping @Sendable () -> Void) async {
    while !Task.isCancelled {
      // After a failure, the screen is still updated once a second.
      try? await client.events(command.topics, gpuClass: command.watchedClass, after: nil) { _ in changed() }
      changed()
      try? await Task.sleep(for: Self.reconnectPause)
    }
  }
}

extension Command {
  /// The topics that the answer depends on.
  fileprivate var topics: [EventTopic] {
    let book: [EventTopic] = [.book, .trades, .owners]
    return switch self {
    case .route(let command): command.topics ?? book
    case .inspection(.peers): [.peers]
    case .lease: [.leases]
    case .market(.trades): [.trades]
    default: book
    }
  }

  /// The only class that the answer depends on; nil for several.
  fileprivate var watchedClass: String? {
    switch self {
    case .route(let command): command.request.query["gpu_class"]
    case .market(.book(let gpuClass, _, _)): gpuClass
    default: nil
    }
  }

  /// Lines of a class's book that are not orders: the heading and the spread.
  private static let linesOfBook = 2

  /// The command with its answer limited to so many rows, if it is a book.
  fileprivate func fitting(rows: Int) -> Command {
    guard case .market(.book(let gpuClass, let limit, let hours)) = self else { return self }
    let ordersPerSide = (rows - Self.linesOfBook) / 2
    return .market(.book(gpuClass: gpuClass, limit: max(1, min(limit, ordersPerSide)), during: hours))
  }
}
