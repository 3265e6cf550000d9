import Files
import Foundation
import NodeAPI

/// Which files of a ``ResultFolder`` have been downloaded to their end. Only those may expire.
package struct DownloadLog: Sendable {
  private static let name: String = "downloaded"
  private static let maximumBytes: Int = 1 << 30

  private let path: String

  package init(of job: JobFolder) { path = job.file(Self.name) }

  package init(of workspace: WorkspaceFolder) { path = workspace.file(Self.name) }

  /// A line that is not written only keeps the results for longer.
  package func note(_ file: ResultFileDocument) {
    _ = try? WholeFile.append((Self.line(for: file) + "\n").utf8, to: path)
  }

  func hasAll(in results: ResultFolder) throws -> Bool {
    let bytes = try WholeFile.readIfPresent(path, limit: Self.maximumBytes) ?? []
    let lines = Set(String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init))
    return try results.files().allSatisfy { lines.contains(Self.line(for: $0)) }
  }

  private static func line(for file: ResultFileDocument) -> String {
    "\(file.modifiedMs) \(file.id ?? "") \(file.name.debugDescription)"
  }
}
