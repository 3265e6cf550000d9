import Foundation
import TestFiles
import Testing

@Suite("The style rules, on this repository")
struct RepositoryStyleTests {
  private let root: URL
  private let manifest: Manifest
  private let files: [(path: String, source: String)]

  init() throws {
    let root = repositoryRoot
    self.root = root
    manifest = Manifest(try String(contentsOf: root.appendingPathComponent("Package.swift"), encoding: .utf8))
    files = try ["Benchmarks", "Sources", "Testnet", "Tests"].flatMap { folder in
      let names = FileManager.default.enumerator(atPath: root.appendingPathComponent(folder).path)
      return try (names?.allObjects ?? []).compactMap { $0 as? String }.filter { $0.hasSuffix(".swift") }.sorted().map {
        let path = "\(folder)/\($0)"
        return (path, try String(contentsOf: root.appendingPathComponent(path), encoding: .utf8))
      }
    }
  }

  /// Fails with each finding of `rule` in the files that `isChecked` names.
  private func expectNone(
    where isChecked: (String) -> Bool = { _ in true }, _ rule: (_ source: String, _ path: String) -> [String]
  ) {
    let checked = files.filter { isChecked($0.path) }
    #expect(!checked.isEmpty, "the rule looks at no file")
    for file in checked {
      for finding in rule(file.source, file.path) { Issue.record("\(file.path):\(finding)") }
    }
  }

  @Test("a file imports only what its target declares, and a pure target's file no I/O")
  func imports() {
    expectNone { StyleRules.badImports(in: $0, path: $1, manifest: manifest) }
  }

  @Test("the exchange depends on nothing about leases, machines or money, and on libsodium alone for cryptography")
  func exchangeStandsAlone() {
    let exchange: Set = [
      "Gossip", "Market", "MarketData", "NodeCore", "NodeCrypto", "OrderBook", "Profiles", "ProviderTerms", "Records",
      "Settlement", "Wire",
    ]
    let libraries: Set = ["CFiles", "CMemory", "CSodium", "DequeModule", "HeapModule", "SwiftProtobuf"]
    #expect(manifest.modules(neededBy: "NodeCore") == exchange.union(libraries))
  }

  @Test(
    "pure targets have no clock, no chance without a seed and no concurrency",
    arguments: StyleRules.pureModules.keys.sorted())
  func purity(_ name: String) throws {
    let target = try #require(manifest.targets.first { $0.name == name })
    expectNone(where: { $0.hasPrefix(target.path + "/") && !StyleRules.impureFiles.contains($0) }) { source, _ in
      StyleRules.impurities(in: source)
    }
  }

  @Test("the text that `verify` compares uses no display helper, so rewording one invalidates no issued file")
  func issuedTextStandsAlone() {
    let helpers: Set<Substring> = ["Decimal", "short", "excerpt", "description"]
    let allowed: Set<Substring> = ["IssuedText", "PlainText", "reasonText"]
    expectNone(where: { $0.contains("/Issued/") }) { source, _ in
      let used = SwiftCode(source).words.filter { helpers.contains($0.text) || $0.text.hasSuffix("Text") }
      return used.filter { !allowed.contains($0.text) }.map { "\($0.line): use IssuedText instead of \($0.text)" }
    }
  }

  /// This also covers the rare sentences that no export in `Tests/Fixtures` contains.
  @Test("the text that `verify` compares is worded as it was released")
  func issuedWording() throws {
    let list = try Data(contentsOf: root.appendingPathComponent("Tests/Fixtures/issued-wording.json"))
    let released = try JSONDecoder().decode([String].self, from: list)
    let present = files.filter { $0.path.contains("/Issued/") }.flatMap { SwiftCode($0.source).literalParts }
    let changes = Array(present.filter { $0.contains(where: \.isLetter) }.sorted().difference(from: released.sorted()))
    #expect(changes.isEmpty, "Issued files would no longer verify. Add a new format, and keep the text of the old one.")
  }

  @Test("the exceptions of the rules exist")
  func exceptions() {
    let paths = Set(files.map(\.path))
    #expect(StyleRules.impureFiles.isSubset(of: paths))
  }

  @Test("tests wait for conditions, not for time to pass")
  func sleeps() {
    expectNone(where: { $0.hasPrefix("Tests/") }) { source, _ in StyleRules.sleeps(in: source) }
  }

  @Test("no returned tuple is built across a suspension")
  func suspendedTuples() {
    expectNone(where: { !$0.hasPrefix("Tests/") }) { source, _ in StyleRules.suspendedTuples(in: source) }
  }

  @Test("no step of a job swallows the error with which it waits for an answer")
  func swallowedCalls() {
    expectNone(where: { $0.hasPrefix("Sources/Machines/Jobs/Core/") }) { source, _ in
      SwiftCode(source).text.split(separator: "\n").filter { $0.contains("try?") }.map(String.init)
    }
  }

  @Test("nothing is left to do")
  func notes() {
    expectNone { source, _ in StyleRules.notes(in: source) }
  }

  @Test("the kernel names no feature, and the features form no cycle")
  func features() {
    let server = "Sources/Node/NodeServer/"
    let sources = files.filter { $0.path.hasPrefix(server) }.map { file in
      let folder = file.path.trimmingPrefix(server).trimmingPrefix("Features/").prefix { $0 != "/" }
      return (String(folder), file.source)
    }
    let graph = FolderGraph(sources)
    #expect(graph.dependencies["Kernel"] == [])
    #expect(graph.dependencies["Host"]?.count == graph.dependencies.count - 1, "the host creates every feature")
    #expect(graph.foldersInCycles == [], "\(graph.dependencies)")
  }

  @Test("the server leaves no isolation unchecked, and has no weak back-pointer")
  func isolation() {
    expectNone(where: { $0.hasPrefix("Sources/Node/NodeServer/") }) { source, _ in
      let code = SwiftCode(source).text
      return ["@unchecked", "nonisolated(unsafe)", "weak var"].filter { code.contains($0) }
    }
  }
}
