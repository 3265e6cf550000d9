import Foundation
import Testing

/// Holds `docs/internals/ARCHITECTURE.md` to the manifest and the folders.
@Suite("The architecture's page")
struct ArchitectureTests {
  private static let root = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
    .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()

  private let manifest: Manifest
  private let page: String

  init() throws {
    manifest = Manifest(try String(contentsOf: Self.root.appendingPathComponent("Package.swift"), encoding: .utf8))
    page = try String(contentsOf: Self.root.appendingPathComponent("docs/internals/ARCHITECTURE.md"), encoding: .utf8)
  }

  /// The lines between a heading and the next one.
  private func section(_ heading: String) -> [Substring] {
    page.split(separator: "\n", omittingEmptySubsequences: false).drop { $0 != "## \(heading)" }.dropFirst()
      .prefix { !$0.hasPrefix("## ") }
  }

  @Test("the picture has each target of the product once, above all that it depends on")
  func picture() throws {
    let lines = section("Layers").drop { !$0.hasPrefix("```") }.dropFirst().prefix { !$0.hasPrefix("```") }
    var rows: [String: [Int]] = [:]
    for (row, line) in lines.enumerated() {
      for word in line.split(whereSeparator: { !$0.isLetter && !$0.isNumber }) {
        rows[String(word), default: []].append(row)
      }
    }
    let drawn = manifest.targets.filter { $0.path.hasPrefix("Sources/") && !$0.name.hasPrefix("C") }
    #expect(drawn.count > 10)
    for target in drawn {
      let row = try #require(rows[target.name]?.first, "\(target.name) is not in the picture")
      #expect(rows[target.name]?.count == 1, "\(target.name) is in the picture more than once")
      for dependency in target.dependencies where drawn.contains(where: { $0.name == dependency }) {
        let below = try #require(rows[dependency]?.first, "\(dependency) is not in the picture")
        #expect(below > row, "\(target.name) depends on \(dependency), which stands above it")
      }
    }
  }

  @Test("the table of rooms has each folder of the sources, and no other")
  func rooms() throws {
    let named = section("Folders").filter { $0.hasPrefix("| `") }.compactMap { row in
      row.split(separator: "`").dropFirst().first.map(String.init)
    }
    let sources = Self.root.appendingPathComponent("Sources")
    let names = FileManager.default.enumerator(atPath: sources.path)?.compactMap { $0 as? String } ?? []
    let folders = names.filter { $0.hasSuffix(".swift") }.map { name in
      name.split(separator: "/").dropLast().prefix(2).joined(separator: "/")
    }
    #expect(Set(named).count == named.count)
    #expect(Set(named).symmetricDifference(folders).sorted() == [])
  }

  @Test("the page says what each folder with targets beside the sources is for")
  func folders() {
    let names = Set(manifest.targets.compactMap { $0.path.split(separator: "/").first }).subtracting(["Sources"])
    #expect(names.count >= 3)
    for name in names { #expect(section("Folders").contains { $0.contains("`\(name)`") }, "\(name)") }
  }
}
