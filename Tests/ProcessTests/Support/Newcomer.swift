import Foundation
import Testing

/// Somebody at a shell who types commands and gives the obvious answer to each question.
struct Newcomer {
  private static let columns = 80
  /// What the last line of the screen ends with, and what is typed then.
  private static var answers: [(prompt: Regex<Substring>, answer: String)] {
    [
      (/[Pp]assphrase[^:]*:$/, TestNode.passphrase), (/\[y\/N\]$/, "y"), (/^Your choice:$/, "2"),
      (/^Your IBAN.*:$/, "DE89 3704 0044 0532 0130 00"), (/\[EUR\]:$/, ""), (/^What 1 EUR.*:$/, "1.08"),
      (/^Account holder:$/, "Example Ltd"), (/\[[\d.]+\]:$/, ""), (/\[Y\/n\]$/, ""),
      (/lease-\w+.*#$/, "nvidia-smi -L; exit"), (/\[(?:none|always)\]:$/, ""),
    ]
  }

  let home: String
  private let terminal: TerminalSession

  init(home: String, environment: [String: String] = [:]) async throws {
    self.home = home
    try FileManager.default.createDirectory(atPath: home, withIntermediateDirectories: true)
    // The tests run as root, on machines that may have no sudo.
    let startup = "PS1='exit $?>'\nsudo() { \"$@\"; }\nunset XDG_RUNTIME_DIR SUDO_UID\n"
    try startup.write(toFile: home + "/startup", atomically: true, encoding: .utf8)
    let programs = URL(filePath: NodeBinary.path).deletingLastPathComponent().path
    let path = programs + ":" + (ProcessInfo.processInfo.environment["PATH"] ?? "")
    let variables = environment.merging(["HOME": home, "PATH": path]) { $1 }.map { "\($0.key)=\($0.value)" }
    terminal = try await TerminalSession(
      variables + ["bash", "--rcfile", home + "/startup"], rows: 200, columns: Self.columns)
    try await terminal.see("a prompt") { $0.last == "exit 0>" }
  }

  /// Types a command, answers its questions, and requires it to succeed.
  ///
  /// - Parameter isUnderWay: for a command that does not end, whether it has got far enough.
  /// - Returns: what it has shown.
  @discardableResult
  func type(_ command: String, until isUnderWay: (() async throws -> Bool)? = nil) async throws -> String {
    let before = try await terminal.joinedLines().count
    try await enter(command)
    var shown: [String] = []
    var answeredAt = 0
    do {
      try await eventually("`\(command)` ends", within: .seconds(300)) {
        shown = Array(try await terminal.joinedLines().dropFirst(before))
        let last = shown.last ?? ""
        if shown.count > answeredAt, let reply = Self.answers.first(where: { last.contains($0.prompt) }) {
          answeredAt = shown.count
          try await enter(reply.answer)
        }
        if try await isUnderWay?() == true { return true }
        return last.wholeMatch(of: /exit \d+>/) != nil
      }
    } catch let error as TimeoutError {
      throw TimeoutError(description: "\(error); the screen:\n\(shown.joined(separator: "\n"))")
    }
    let text = shown.joined(separator: "\n")
    guard isUnderWay == nil else { return text }
    try #require(shown.last == "exit 0>", "\(command)\n\(text)")
    // The terminal breaks longer lines wherever they reach its edge. That is only right for what has to be copied whole.
    let broken = shown.filter { $0.count > Self.columns && !$0.contains(/^ *(p2pnode |sudo |\S+$)/) }
    #expect(broken.isEmpty, "\(command)")
    return text
  }

  private func enter(_ line: String) async throws {
    if !line.isEmpty { try await terminal.type(line) }
    try await terminal.press("Enter")
  }
}
