import Foundation
import Testing

extension ContainerTests {
  @Suite("The testnet's tour", .timeLimit(.minutes(15)), .enabled(if: TerminalSession.obstacle == nil, "needs tmux"))
  struct TourTests {
    /// A command of the guide, and the pieces of text that the guide shows below it.
    private struct Step {
      let prompt: Substring
      let command: String
      var expected: [Substring] = []
    }

    private static var prompt: Regex<(Substring, Substring, Substring)> { /([a-z]+>|root@lease-[^#]*#) ?(.*)/ }

    @Test("each command of the guide prints what the guide shows")
    func tour() async throws {
      let testnet = Bundle.main.bundleURL.appendingPathComponent("testnet").path
      // Its own network keeps it apart from a testnet that runs on this machine.
      let script = "ip link set lo up; \"$0\" --seed 1; echo \"ended with $?\"; exec cat"
      let terminal = try await TerminalSession(
        ["unshare", "--net", "sh", "-c", script, testnet], rows: 500, columns: 200)
      try await eventually("the console opens", within: .seconds(300)) { try await terminal.screen().last == "you>" }
      var lease = ""
      for step in try steps() {
        let shown = try await type(step, in: terminal, lease: lease)
        if lease.isEmpty, let name = shown.firstMatch(of: /lease (\w+) ready/) { lease = String(name.1) }
      }
      try await terminal.type("quit")
      try await terminal.press("Enter")
      try await terminal.see("a clean end") { $0.last == "ended with 0" }
    }

    /// In the guide, an ellipsis stands for what differs from run to run.
    private func steps() throws -> [Step] {
      let guide = try String(contentsOfFile: TestPython.root + "/docs/guides/TESTNET.md", encoding: .utf8)
      var steps: [Step] = []
      for block in guide.matches(of: /```console\n([^`]*)```/) {
        for line in block.1.split(separator: "\n") {
          if let typed = line.wholeMatch(of: Self.prompt) {
            steps.append(Step(prompt: typed.1, command: String(typed.2)))
          } else {
            steps[steps.count - 1].expected += line.split(separator: "…").flatMap { $0.split(separator: "  ") }
          }
        }
      }
      try #require(steps.count > 20)
      return steps
    }

    /// Types a command, and waits for its output and the next prompt.
    private func type(_ step: Step, in terminal: TerminalSession, lease: String) async throws -> String {
      let command = step.command.replacing("52c1", with: lease)
      let pieces = step.expected.map { $0.replacing("52c1", with: lease).trimmingCharacters(in: .whitespaces) }
      let expected = pieces.filter { !$0.isEmpty }
      let mark = step.prompt.hasSuffix("#") ? "#" : step.prompt
      try await terminal.see("the prompt \(step.prompt)") { $0.last?.hasSuffix(mark) == true }
      // On an empty screen, all that appears belongs to this command.
      try await eventually("the screen is cleared") {
        try await terminal.press("C-l")
        return try await terminal.screen().count == 1
      }
      try await terminal.type(command)
      try await terminal.see("the command") { $0.last?.hasSuffix(command) == true }
      try await terminal.press("Enter")
      let screen = try await terminal.see("\(expected) after `\(command)`") { lines in
        let isDone = lines.last?.wholeMatch(of: Self.prompt)?.2.isEmpty == true
        return isDone && expected.allSatisfy(lines.joined(separator: "\n").contains)
      }
      let text = screen.joined(separator: "\n")
      #expect(!text.contains("error:"), "\(text)")
      return text
    }
  }
}
