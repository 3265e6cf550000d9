import CommandSupport
import Foundation
import Jobs
import NodeFiles

/// Shows a job's log, and a bar while files are on their way.
struct JobLog {
  let folder: JobFolder
  private var offset = 0
  private var hasBar = false
  private var filter: LogFilter

  init(_ folder: JobFolder, keepsStyles: Bool = Terminal.showsColours(.output)) {
    self.folder = folder
    filter = LogFilter(keepsStyles: keepsStyles)
  }

  /// - Parameter follows: whether to continue until the job is over.
  mutating func show(follows: Bool) async throws {
    for turn in 0... {
      let isLast = try !follows || folder.job().state.isOver
      while let text = try nextText() {
        try write((hasBar ? "\r\u{1B}[K" : "") + text)
        hasBar = false
      }
      if isLast { break }
      showBar()
      if turn % 100 == 99 { try folder.resume() }
      try await Task.sleep(for: .milliseconds(100))
    }
    if filter.isStyled { try write(LogFilter.reset) }
  }

  mutating func remainingText() throws -> String {
    var whole = ""
    while let text = try nextText() { whole += text }
    return whole
  }

  /// Nil at the end of the log.
  private mutating func nextText() throws -> String? {
    let path = folder.file("log")
    // A replica's log is shortened from time to time.
    offset = min(offset, Int(LocalFiles.status(path)?.bytes ?? 0))
    let bytes = try JobFolder.read(path, from: offset)
    guard !bytes.isEmpty else { return nil }
    offset += bytes.count
    return filter.text(of: bytes)
  }

  private mutating func showBar() {
    guard Terminal.width != nil, let tail = try? JobFolder.read(folder.file("progress"), from: -200),
      let last = String(decoding: tail, as: UTF8.self).matches(of: /([0-9]{1,3})% +([0-9.]+[kMG]B.s)/).last,
      let percent = Int(last.1)
    else { return }
    let bar = String((0..<40).map { $0 * 100 < percent * 40 ? "#" : "." })
    try? write("\r\(bar) \(percent) %  \(last.2)\u{1B}[K")
    hasBar = true
  }

  private func write(_ text: String) throws { try FileHandle.standardOutput.write(contentsOf: Data(text.utf8)) }
}
