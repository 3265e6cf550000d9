import Foundation
import Jobs
import NodeAPI

/// Shows a job's log, and a bar while files are on their way.
struct JobLog {
  let folder: JobFolder
  private var offset = 0
  private var hasBar = false

  init(_ folder: JobFolder) { self.folder = folder }

  /// - Parameter follows: whether to go on until the job is over.
  mutating func show(follows: Bool) async throws {
    for turn in 0... {
      let isLast = try !follows || folder.job().state.isOver
      while try showMore(isLast: isLast) {}
      if isLast { return }
      showBar()
      if turn % 100 == 99 { try folder.resume() }
      try await Task.sleep(for: .milliseconds(100))
    }
  }

  /// A stranger's machine has written it, so nothing but text and the ends of lines reaches the terminal.
  private mutating func showMore(isLast: Bool) throws -> Bool {
    let bytes = try JobFolder.read(folder.file("log"), from: offset)
    let whole =
      bytes.lastIndex { $0 == 0x0A || $0 == 0x0D }.map { bytes[...$0] }
      ?? (isLast || bytes.count > 4096 ? bytes : Data())
    guard !whole.isEmpty else { return false }
    offset += whole.count
    let text = whole.split(separator: 0x0A, omittingEmptySubsequences: false).map { line in
      line.split(separator: 0x0D, omittingEmptySubsequences: false).map {
        TerminalText.clean(String(decoding: $0, as: UTF8.self).replacing("\t", with: "  "))
      }.joined(separator: "\r")
    }.joined(separator: "\n")
    try FileHandle.standardOutput.write(contentsOf: Data(((hasBar ? "\r\u{1B}[K" : "") + text).utf8))
    hasBar = false
    return true
  }

  private mutating func showBar() {
    guard Terminal.width != nil, let tail = try? JobFolder.read(folder.file("progress"), from: -200),
      let last = String(decoding: tail, as: UTF8.self).matches(of: /([0-9]{1,3})% +([0-9.]+[kMG]B.s)/).last,
      let percent = Int(last.1)
    else { return }
    let bar = String((0..<40).map { $0 * 100 < percent * 40 ? "#" : "." })
    try? FileHandle.standardOutput.write(contentsOf: Data("\r\(bar) \(percent) %  \(last.2)\u{1B}[K".utf8))
    hasBar = true
  }
}
