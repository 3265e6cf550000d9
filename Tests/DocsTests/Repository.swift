import Foundation
import TestFiles

/// The checkout that these tests were built from.
enum Repository {
  /// The path of the directory that holds `Package.swift`, with symbolic links resolved.
  static let root = repositoryRoot

  /// The file at `path`, relative to the root.
  static func url(_ path: String) -> URL { root.appendingPathComponent(path) }

  /// The text of the file at `path`, relative to the root.
  static func text(_ path: String) throws -> String {
    try String(contentsOf: url(path), encoding: .utf8)
  }

  /// The overview of the protocol and all its pages, as one text.
  static func protocolText() throws -> String {
    try pages(in: "spec").map(text).joined(separator: "\n")
  }

  /// The documents for people: those in the root, everything under `docs` and `spec`, and the introductions in `Sources`.
  static func documents() throws -> [String] {
    let manual = try pages(in: "docs") + pages(in: "spec")
    let groups = try FileManager.default.contentsOfDirectory(atPath: url("Sources").path)
    let introductions = groups.sorted().map { "Sources/\($0)/README.md" }
    return ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md"] + manual + introductions
  }

  private static func pages(in folder: String) throws -> [String] {
    let names = try FileManager.default.subpathsOfDirectory(atPath: url(folder).path)
    return names.filter { $0.hasSuffix(".md") }.sorted().map { "\(folder)/\($0)" }
  }
}
