import Market
import NodeAPI
import NodeConsole
import Testing

@testable import APIFixtures

@Suite("The grammar of the other commands")
struct CommandGrammarTests {
  @Test(
    "a command that only shows an answer asks its route",
    arguments: [
      ("depth h100-sxm-80g", "depth?gpu_class=h100-sxm-80g"),
      ("depth H100-sxm-80g for 2h gpus 4", "depth?gpu_class=h100-sxm-80g&gpus=4&span_ms=7200000"),
      ("depth h100-sxm-80g gpus 4 for 90m", "depth?gpu_class=h100-sxm-80g&gpus=4&span_ms=5400000"),
      ("candles H100-sxm-80g", "candles?count=24&gpu_class=h100-sxm-80g&interval_ms=3600000"),
      ("candles h100-sxm-80g for 2h", "candles?count=24&gpu_class=h100-sxm-80g&interval_ms=300000"),
      ("candles h100-sxm-80g every 4h for 2d", "candles?count=12&gpu_class=h100-sxm-80g&interval_ms=14400000"),
      ("candles h100-sxm-80g every 7d", "candles?count=1&gpu_class=h100-sxm-80g&interval_ms=604800000"),
      ("index", "index"), ("orders", "orders?scope=mine"), ("orders all", "orders?scope=all"),
      ("why 3f2a9c81ab", "orders/3f2a9c81ab/why"), ("record", "records"), ("record 3F2A", "records/3f2a"),
      ("STATUS", "status"), ("standing", "standing"),
    ] as [(String, String)])
  func routes(line: String, target: String) throws {
    #expect(try apiRequest(line).description == "GET /v1/\(target)")
    #expect(try parse("watch \(line)") == .watch(parse(line)))
  }

  @Test(
    "each form of a market command is understood",
    arguments: [
      ("book", .summary), ("book H100-sxm-80g", .book(gpuClass: "h100-sxm-80g", limit: 20)),
      ("book h100-sxm-80g top 5", .book(gpuClass: "h100-sxm-80g", limit: 5)),
      ("trades", .trades(.mine)),
      ("trades ALL", .trades(.all)), ("receipts mine", .receipts(.mine)), ("receipts all", .receipts(.all)),
    ] as [(String, MarketCommand)])
  func marketForms(line: String, expected: MarketCommand) throws {
    #expect(try parse(line) == .market(expected))
  }

  @Test(
    "each form of the other commands is understood",
    arguments: [
      ("cancel 3F2A", .order(.cancel(order: "3f2a"))),
      ("verify \"my file.json\"", .verify(file: "my file.json")), ("verify it's 'own", .verify(file: "its own")),
      ("verify -", .verify(file: "-")), ("peers", .inspection(.peers)),
      ("classes", .inspection(.classes)), ("Devices", .devices), ("watch book", .watch(.market(.summary))),
      ("help", .help(nil)), ("help Sell", .help("offer")), ("stop", .stop), ("quit", .quit), ("exit", .quit),
    ] as [(String, Command)])
  func forms(line: String, expected: Command) throws {
    #expect(try parse(line) == expected)
  }

  @Test("an empty line and a comment have no words", arguments: ["", "   ", "# offer", "  #x", "\t"])
  func nothing(line: String) throws {
    #expect(try CommandParser.words(of: line) == [])
  }

  @Test("a number sign inside a line is part of it")
  func numberSign() throws {
    #expect(try CommandParser.words(of: "verify #1 a#b") == ["verify", "#1", "a#b"])
  }

  @Test("every command's usage begins with its name, and it has a help text")
  func help() {
    for command in CommandCatalog.commands {
      #expect(command.usage.hasPrefix(command.name))
      #expect(!command.summary.isEmpty)
      #expect(HelpText(colours: false, width: nil).list(CommandCatalog.topics).contains(command.summary))
    }
  }

  @Test("the first screen of help fits a small terminal, and names every topic")
  func firstScreen() {
    let help = HelpText(colours: false, width: 80).brief
    let lines = help.split(separator: "\n", omittingEmptySubsequences: false)
    #expect(lines.count <= 22 && lines.allSatisfy { $0.count <= 80 })
    for topic in CommandCatalog.topics { #expect(help.contains(topic.name)) }
  }

  @Test("no two commands share a name or an alias")
  func uniqueNames() {
    let words = CommandCatalog.commands.flatMap { [$0.name] + $0.aliases }
    #expect(Set(words).count == words.count)
  }

  @Test("every command has an example in its help, and each is understood", arguments: CommandCatalog.names)
  func examples(name: String) throws {
    let lines = CommandCatalog[name].details.split(separator: "\n").filter { $0.hasPrefix("Example: ") }
    #expect(!lines.isEmpty)
    for line in lines {
      let example = String(line.dropFirst("Example: ".count))
      #expect(example.hasPrefix(name))
      if case .order(.amend(_, let draft)) = try parse(example) { _ = try draft.request(for: .bid) }
    }
  }

  @Test(
    "the rows of candles are as long as a person reads easily, and not too many",
    arguments: [
      (hour / 2, 60_000, 30), (hour, 300_000, 12), (6 * hour, 900_000, 24), (24 * hour, hour, 24),
      (7 * 24 * hour, 4 * hour, 42),
      (24 * hour + 1, hour, 25), (24 * 365 * hour, 31 * 24 * hour, 12), (1, 60_000, 1),
    ] as [(TimeSpan, TimeSpan, Int)])
  func rows(span: TimeSpan, interval: TimeSpan, count: Int) {
    #expect(range(span).intervalMs == interval)
    #expect(range(span).count == count)
  }

  @Test("invalid intervals of candles are refused with what is allowed")
  func badCandles() {
    #expect(reason("candles h100-sxm-80g every 32d")?.contains("1s to 31d") == true)
    #expect(reason("candles h100-sxm-80g for 1d every 1s")?.contains("at most 1000 rows") == true)
    #expect(reason("candles h100-sxm-80g for 1d for 2d")?.contains("is given twice") == true)
    #expect(reason("candles h100-sxm-80g within 1d")?.contains("for, every") == true)
    #expect(reason("candles")?.contains("expected a GPU class") == true)
  }

  private func reason(_ line: String) -> String? {
    do {
      _ = try parse(line)
      return nil
    } catch { return "\(error)" }
  }
}

/// The intervals of a span that fit a screen.
private func range(_ spanMs: TimeSpan, _ intervalMs: TimeSpan? = nil) -> IntervalRange {
  guard let range = IntervalRange(spanMs: spanMs, intervalMs: intervalMs) else { preconditionFailure("too many rows") }
  return range
}
