import Foundation
import TestFiles

/// The checkout that these tests were built from.
enum Repository {
  /// The path of the directory that holds `Package.swift`, with symbolic links resolved.
  static let root = repositoryRoot

  /// Where the protocol has a page for each layer.
  static let protocolFolder = "docs/internals/protocol/"

  /// The file at `path`, relative to the root.
  static func url(_ path: String) -> URL { root.appendingPathComponent(path) }

  /// The text of the file at `path`, relative to the root.
  static func text(_ path: String) throws -> String {
    try String(contentsOf: url(path), encoding: .utf8)
  }

  /// The overview of the protocol and all its pages, as one text.
  static func protocolText() throws -> String {
    let pages = try documents().filter { $0.hasPrefix(protocolFolder) }
    return try (["docs/internals/PROTOCOL.md"] + pages).map(text).joined(separator: "\n")
  }

  /// The documents for people: those in the root, everything under `docs`, and the introductions in `Sources`.
  static func documents() throws -> [String] {
    let names = try FileManager.default.subpathsOfDirectory(atPath: url("docs").path)
    let pages = names.filter { $0.hasSuffix(".md") }.sorted().map { "docs/\($0)" }
    let groups = try FileManager.default.contentsOfDirectory(atPath: url("Sources").path)
    let introductions = groups.sorted().map { "Sources/\($0)/README.md" }
    return ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md"] + pages + introductions
  }
}
