import CommandSupport
import NodeAPI
import NodeClient
import NodeConsole

/// The desk, the news, and an order's history.
extension CommandInterpreter {
  func perform(_ command: DeskCommand, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .open, .close:
      guard let desk, case .text = format else {
        let detail = "the desk needs a terminal. `curve`, `position`, `orders` and `trades` have its figures"
        return failure(kind: "no-terminal", title: "No terminal", status: 400, detail: detail)
      }
      desk(command)
      return CommandResult()
    case .order(let id): return show(try await history(ofOrder: id), text.history)
    case .news:
      let news = try await client.call(API.news)
      if let last = news.last { _ = try await client.call(API.markNews, body: NewsMarkDocument(through: last.number)) }
      let more = news.count == ActivityDocument.maximumLimit ? "\nType news again for more." : ""
      return show(news) { text.activity($0, ifEmpty: "There is no news. `news all` shows the latest events.") + more }
    }
  }

  private func history(ofOrder id: String) async throws -> OrderHistory {
    let order = try await client.call(API.order, id)
    let activity = try await client.call(
      API.activity, query: ["order": order.id, "limit": ActivityDocument.maximumLimit])
    let why = order.state == .open ? try? await client.call(API.why, order.id) : nil
    return OrderHistory(order: order, activity: activity, why: why)
  }

  /// What an order that is being typed would mean, or what is wrong with it so far; nil for any other line.
  package func preview(ofLine line: String) async -> StyledLine? {
    guard let words = try? CommandParser.words(of: line), words.count > 1,
      ["bid", "offer"].contains(CommandCatalog.command(for: words[0])?.name)
    else { return nil }
    let hint = StyledLine("\(words[0]) GPUS CLASS at PRICE [from TIME] for DURATION", .dim)
    do {
      guard case .order(.place(let order)) = try await parse(applyingFlags(in: words).words) else { return hint }
      let preview = try await client.call(API.preview, body: order)
      return StyledLine(try await documentText().preview(preview, of: order), .cyan)
    } catch let error as CommandError {
      // The last word may be unfinished.
      return error.position >= error.words.count - 1 ? hint : StyledLine(error.description, .yellow)
    } catch {
      return StyledLine("\(error)", .yellow)
    }
  }
}
