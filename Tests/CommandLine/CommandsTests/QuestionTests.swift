import Market
import NodeAPI
import NodeClient
import SampleDocuments
import Synchronization
import Testing

@testable import ClientFixtures
@testable import CommandSupport
@testable import Commands
@testable import P2PNode

@Suite("Questions before unusual orders")
struct QuestionTests {
  private let node = FakeNode()
  private let asked = Questions()
  private static let warning = "0.21 is a tenth of the best offer 2.10."
  private static let offer = "offer 8 h100-sxm-80g at 0.21 for 12h"

  private final class Questions: Sendable {
    let texts = Mutex<[String]>([])
  }

  /// Runs a line where a person gives the answer, or where nobody can.
  private func run(
    _ line: String, answer: Bool?, _ format: CommandInterpreter.Format = .text(colours: false)
  ) async -> CommandResult {
    let question: (@Sendable (String) async -> Bool)? = answer.map { answer in
      { @Sendable [asked] text in
        asked.texts.withLock { $0.append(text) }
        return answer
      }
    }
    let interpreter = CommandInterpreter(
      client: node, format: format, calendar: LocalCalendar(timeZone: .gmt), pollInterval: .zero, question: question,
      clock: { noon })
    return await interpreter.run(line: line)
  }

  @Test("an order that looks like a mistake is placed only after a yes", arguments: [true, false])
  func asks(isSure: Bool) async {
    node.state.withLock { $0.warnings = [Self.warning] }
    let result = await run(Self.offer, answer: isSure)
    #expect(asked.texts.withLock { $0 } == [Self.warning + " Place it?"])
    #expect(result.isSuccess == isSure && result.warnings.isEmpty)
    #expect(node.requests.contains("place") == isSure)
  }

  @Test("another order is placed without a question")
  func plain() async {
    #expect(await run(Self.offer, answer: false).isSuccess)
    #expect(asked.texts.withLock { $0 }.isEmpty)
    #expect(node.requests.suffix(2) == ["check", "place"])
  }

  @Test("a change is asked about too")
  func amend() async {
    _ = await run(Self.offer, answer: true)
    node.state.withLock { $0.warnings = [Self.warning] }
    #expect(!(await run("amend 3f2a at 0.21", answer: false).isSuccess))
    #expect(asked.texts.withLock { $0 } == [Self.warning + " Change it?"])
    #expect(node.state.withLock { $0.amends.isEmpty })
  }

  @Test(
    "where nobody can answer the order is placed, with a warning for standard error",
    arguments: [CommandInterpreter.Format.text(colours: false), .json(.singleLine)])
  func script(format: CommandInterpreter.Format) async {
    node.state.withLock { $0.warnings = [Self.warning] }
    let result = await run(Self.offer, answer: nil, format)
    #expect(result.isSuccess && result.warnings == ["warning: " + Self.warning])
    #expect(node.requests.contains("place") && !node.requests.contains("check"))
  }

  @Test("only y and yes mean yes")
  func answers() {
    #expect(["y", "Y", " yes\r"].allSatisfy(TerminalQuestion.isYes))
    #expect(!["", "n", "yy", "offer 8 h100-sxm-80g at 2.10 for 12h"].contains(where: TerminalQuestion.isYes))
  }
}
