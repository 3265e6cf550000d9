import Jobs
import Testing

@Suite("A task's log in a terminal")
struct LogFilterTests {
  private static let csi = "\u{1B}["

  private func shown(_ log: String, keepsStyles: Bool = true) -> String {
    var whole = LogFilter(keepsStyles: keepsStyles)
    var piecewise = LogFilter(keepsStyles: keepsStyles)
    let text = whole.text(of: log.utf8)
    #expect(log.utf8.map { piecewise.text(of: [$0]) }.joined() == text, "it does not matter where the log is cut")
    return text
  }

  @Test(
    "colors and progress bars are kept",
    arguments: [
      "\(csi)32mloss\t0.42\(csi)0m\n", "\r 10%|█▍ |\r\(csi)2K 20%|██▊|", "\(csi)1;38;2;249;38;114m━\(csi)38;5;237m╺",
      "outer\ninner\(csi)1A\router",
    ])
  func kept(log: String) { #expect(shown(log) == log) }

  @Test(
    "nothing else reaches the terminal",
    arguments: [
      "\u{1B}]52;c;cGF5\u{7}", "\u{1B}]0;title\u{1B}\\", "\u{1B}Pq#0\u{1B}\\", "\(csi)2J", "\(csi)1;1H", "\(csi)6n",
      "\(csi)?1049h", "\(csi)8m", "\u{1B}c", "\u{1B}(0", "\(csi)5A", "\(csi)38;5m",
    ])
  func dropped(sequence: String) { #expect(shown("a\(sequence)b") == "ab") }

  @Test("the cursor cannot reach the job's own messages, and they get no style of the task's")
  func messages() {
    let csi = Self.csi
    #expect(shown("one\n[running]\ntwo\n\(csi)9Ax\(csi)Ay") == "one\n[running]\ntwo\n\(csi)1Axy")
    #expect(shown("\(csi)30;40m\n[paused]\n") == "\(csi)30;40m\n\(csi)0m[paused]\n")
    #expect(shown("\u{1B}]0;endless\n[paused]\n\u{9B}\u{202E}") == "\n[paused]\n\u{FFFD}\u{FFFD}")
  }

  @Test("a file gets the plain text")
  func plain() { #expect(shown("\(Self.csi)32mloss\(Self.csi)0m\(Self.csi)K\n", keepsStyles: false) == "loss\n") }
}
