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

    private static var prompt: Regex<(Substring, Substring, Substring)> {
      /([a-z]+>|root@lease-[^#]*#|.*\? \[y\/N\]) ?(.*)/
    }

    @Test("each command of the guide prints what the guide shows")
    func tour() async throws {
      let testnet = Bundle.main.bundleURL.appendingPathComponent("testnet").path
      // Its own network keeps it apart from a testnet that runs on this machine.
      let script = "ip link set lo up; \"$0\" --seed 1; echo \"ended with $?\"; exec cat"
      let terminal = try await TerminalSession(
        ["unshare", "--net", "sh", "-c", script, testnet], rows: 500, columns: 200)
      try await eventually("the console opens", within: .seconds(300)) { try await terminal.screen().last == "you>" }
      try await terminal.see("the desk") {
        $0.contains { $0.hasPrefix(" best bid") && $0.split(separator: " ").count { $0 != "-" } > 14 }
      }
      var names: [String: String] = [:]
      for step in try steps() {
        let shown = try await type(step, in: terminal, names: names)
        if names["52c1"] == nil, let name = shown.firstMatch(of: /lease (\w+) ready/) { names["52c1"] = String(name.1) }
        if step.command == "y", let name = shown.firstMatch(of: /on: ssh (\w+)/) { names["7e0d"] = String(name.1) }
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
    ///
    /// - Parameter names: the real names of the guide's leases, as far as they are known.
    private func type(_ step: Step, in terminal: TerminalSession, names: [String: String]) async throws -> String {
      func real(_ text: some StringProtocol) -> String {
        String(text).replacing(/52c1|7e0d/) { names[String($0.output)] ?? "" }.trimmingCharacters(in: .whitespaces)
      }
      let command = real(step.command)
      let expected = step.expected.map(real).filter { !$0.isEmpty }
      let mark = step.prompt.hasSuffix("#") ? "#" : step.prompt
      try await terminal.see("the prompt \(step.prompt)") { $0.last?.hasSuffix(mark) == true }
      // On a screen with nothing but the desk, all that appears belongs to this command.
      if !mark.hasSuffix("]") {
        try await eventually("the screen is cleared") {
          try await terminal.press("C-l")
          let screen = try await terminal.screen()
          return screen.count == 1 || screen.first?.hasPrefix("──") == true
        }
      }
      try await terminal.type(command)
      try await terminal.see("the command") { $0.last?.hasSuffix(command) == true }
      try await terminal.press("Enter")
      let isWatch = command.hasPrefix("watch")
      let screen = try await terminal.see("\(expected) after `\(command)`") { lines in
        let isDone = isWatch || lines.last?.wholeMatch(of: Self.prompt)?.2.isEmpty == true
        return isDone && expected.allSatisfy(lines.joined(separator: "\n").contains)
      }
      if isWatch { try await terminal.press("q") }
      let text = screen.joined(separator: "\n")
      #expect(!text.contains("error:"), "\(text)")
      return text
    }
  }
}
