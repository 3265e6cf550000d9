import Files
import Foundation
import NodeAPI
import NodeFiles
import Programs

/// A folder's `.gitignore` files and its `.skyignore`. Both apply, and where they differ, `.skyignore` decides.
struct IgnoreRules {
  private let folder: String
  /// The lines of `.skyignore`.
  private let patterns: [String]

  /// - Parameter folder: it ends in a slash.
  init(in folder: String) throws {
    self.folder = folder
    let bytes = PlainText.utf8(try WholeFile.readIfPresent(folder + ".skyignore") ?? [])
    let lines = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline)
    let stated = lines.map { String($0.replacing(/\ +$/, with: "")) }.filter { !$0.isEmpty && !$0.hasPrefix("#") }
    patterns = stated.isEmpty ? [] : stated + [JobFolder.results]
  }

  /// Git knows best what the patterns mean. Outside of a repository, it is given an empty one.
  func remainingNames() throws -> [String] {
    if let names = try? namesInRepository(), !names.isEmpty { return names }
    let empty = FileManager.default.temporaryDirectory.path + "/p2pnode-\(UUID())"
    defer { try? FileManager.default.removeItem(atPath: empty) }
    try Program.run("git", ["init", "--bare", "--template=", empty])
    let listing = ["ls-files", "-z", "--others", "--exclude-standard"] + exclusions(below: "")
    return try git(["--git-dir", empty, "--work-tree", "."] + listing)
  }

  private func namesInRepository() throws -> [String] {
    let listing = ["ls-files", "-z", "--others", "--cached", "--exclude-standard"]
    guard !patterns.isEmpty else { return try git(listing) }
    let prefix = try git(["rev-parse", "--show-prefix"]).joined().dropLast()
    let exclusions = exclusions(below: String(prefix))
    // No pattern keeps git from listing a tracked file.
    let excluded = Set(try git(["ls-files", "-z", "--cached", "--ignored"] + exclusions))
    return try git(listing + exclusions).filter { !excluded.contains($0) }
  }

  /// Only patterns on the command line take precedence over `.gitignore`. They are relative to the top of the repository.
  ///
  /// - Parameter prefix: the folder's path from there.
  private func exclusions(below prefix: String) -> [String] {
    let base = "/" + prefix.replacing(/[\\*?\[]/) { "\\\($0.output)" }
    return patterns.map { line in
      let pattern = line.trimmingPrefix("!")
      let isAnchored = pattern.dropLast().contains("/")
      return
        "--exclude=\(line.hasPrefix("!") ? "!" : "")\(base)\(isAnchored ? "" : "**/")\(pattern.trimmingPrefix("/"))"
    }
  }

  private func git(_ arguments: [String]) throws -> [String] {
    let output = try Program.output(
      of: "git", ["-C", folder, "-c", "core.fsmonitor="] + arguments, within: .seconds(600))
    return output.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }.filter { $0 != "./" }
  }
}
