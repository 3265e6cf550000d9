/// What `help` shows.
package struct HelpText {
  /// The commands of the first screen, by the words that people type.
  private static let firstScreen: KeyValuePairs<String, [String]> = [
    "Look": ["desk", "curve", "book", "quote"],
    "Trade": ["buy", "sell", "amend", "cancel"],
    "Yours": ["position", "calendar", "orders", "order", "news", "pay"],
  ]

  let colours: Bool
  let width: Int?

  package init(colours: Bool, width: Int?) {
    self.colours = colours
    self.width = width
  }

  /// With a command's line before it and the prompt after it, it fits 80 by 24.
  package var brief: String {
    var table = TextTable(["", "", ""])
    for (title, words) in Self.firstScreen {
      for word in words {
        table.append([
          .init(word == words.first ? title : "", .dim), .init(word, .bold), .init(CommandCatalog[word].summary),
        ])
      }
    }
    return """
      \(table.render(colours: colours, width: width))

      Try    curve h100 next week gpus 16
             buy 16 h100 for 4d next week at 2.30 split     (its cheapest four days)
      More   help COMMAND, help all, or help and a topic:
             \(CommandCatalog.topics.map(\.name).filter { CommandCatalog.command(for: $0) == nil }.joined(separator: ", "))
      """
  }

  /// The commands of some topics, a line each.
  package func list(_ topics: [CommandTopic]) -> String {
    var table = TextTable(["", ""])
    for topic in topics {
      if topic.name != topics[0].name { table.appendRule("") }
      table.appendRule(topic.title)
      for command in topic.commands { table.append([.init(command.name, .bold), .init(command.summary)]) }
    }
    return table.render(colours: colours, width: width) + "\n\nType help COMMAND for details."
  }

  package func explanation(of command: any CommandDeclaration) -> String {
    let head = TextStyle.bold.apply(to: command.usage, colours: colours) + "\n" + command.summary
    return head + "\n\n" + command.details
  }
}
