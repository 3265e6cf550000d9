import CommandSupport
import Foundation
import Market
import NodeAPI
import NodeFiles

/// Shows what a workspace's keeper is doing while a command waits for it.
struct WorkspaceProgress {
  static let pause: Duration = .milliseconds(200)
  private static let longTransferMs: TimeSpan = 30_000

  private var shown: String?
  private var loggedTenth: Int?

  /// Waits until the workspace is as wanted.
  @discardableResult
  static func follow(_ folder: WorkspaceFolder, until isDone: (WorkspaceDocument) -> Bool) async throws
    -> WorkspaceDocument
  {
    var progress = WorkspaceProgress()
    defer { progress.endLine() }
    while true {
      try folder.resume()
      let workspace = folder.document
      if isDone(workspace) { return workspace }
      progress.show(workspace)
      try await Task.sleep(for: pause)
    }
  }

  private var isTerminal: Bool { Terminal.width(of: .error) != nil }

  mutating func show(_ workspace: WorkspaceDocument) {
    guard [.restoring, .saving, .stopping].contains(workspace.state) else { return }
    // A log gets a line for each tenth of a long transfer.
    let isLong = workspace.remainingMs ?? 0 >= Self.longTransferMs
    let tenth = workspace.percent.map { $0 / 10 }
    guard isTerminal || shown == nil || (isLong && exchange(&loggedTenth, with: tenth) != tenth) else { return }
    let left = workspace.remainingMs.map { ", about \(DurationText.brief(max(1000, $0))) left" } ?? ""
    let percent = isTerminal || isLong ? workspace.percent.map { ": \($0) %\(left)" } ?? "" : ""
    let line = "\(workspace.state == .restoring ? "Restoring" : "Saving") workspace \(workspace.name)\(percent)"
    guard line != shown else { return }
    shown = line
    write(isTerminal ? "\r\(line)\u{1B}[K" : line + "\n")
  }

  func endLine() {
    if shown != nil, isTerminal { write("\n") }
  }

  private func write(_ text: String) { try? FileHandle.standardError.write(contentsOf: Data(text.utf8)) }
}
