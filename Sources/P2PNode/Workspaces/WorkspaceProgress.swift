import Foundation
import NodeAPI
import NodeFiles

/// Shows what a workspace's keeper is doing while a command waits for it.
struct WorkspaceProgress {
  private var shown: String?

  /// Waits until the workspace is as wanted.
  @discardableResult
  static func follow(_ folder: WorkspaceFolder, until isDone: (WorkspaceDocument) -> Bool) async throws
    -> WorkspaceDocument
  {
    try await follow(until: isDone) {
      try folder.resume()
      return folder.document
    }
  }

  /// The same for a workspace whose present state `load` returns.
  static func follow(until isDone: (WorkspaceDocument) -> Bool, load: () async throws -> WorkspaceDocument) async throws
    -> WorkspaceDocument
  {
    var progress = WorkspaceProgress()
    defer { progress.endLine() }
    while true {
      let workspace = try await load()
      if isDone(workspace) { return workspace }
      progress.show(workspace)
      try await Task.sleep(for: .milliseconds(200))
    }
  }

  private var isTerminal: Bool { Terminal.width(of: .error) != nil }

  private mutating func show(_ workspace: WorkspaceDocument) {
    guard [.restoring, .saving, .stopping].contains(workspace.state) else { return }
    let percent = isTerminal ? workspace.percent.map { ": \($0) %" } ?? "" : ""
    let line = "\(workspace.state == .restoring ? "Restoring" : "Saving") workspace \(workspace.name)\(percent)"
    guard line != shown else { return }
    shown = line
    write(isTerminal ? "\r\(line)\u{1B}[K" : line + "\n")
  }

  private func endLine() {
    if shown != nil, isTerminal { write("\n") }
  }

  private func write(_ text: String) { try? FileHandle.standardError.write(contentsOf: Data(text.utf8)) }
}
