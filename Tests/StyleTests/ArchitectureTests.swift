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

  @Test("the page names each group, each Swift target of the product and each feature")
  func names() throws {
    let folders = try ["Sources", "Sources/Node/NodeServer/Features"].flatMap {
      try FileManager.default.contentsOfDirectory(atPath: Self.root.appendingPathComponent($0).path)
    }
    let targets = manifest.targets.filter { $0.path.hasPrefix("Sources/") && !$0.path.hasPrefix("Sources/System/C") }
    #expect(targets.count > 10)
    let missing = (folders + targets.map(\.name)).filter { !page.contains("`\($0)`") }
    #expect(missing == [])
  }
}
