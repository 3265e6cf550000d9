import Foundation
import Testing

@Suite("Names in the documents")
struct NamesTests {
  @Test("the declarations that are listed for the manual's terms exist")
  func terms() throws {
    let known = Self.words(in: try Self.sources())
    let names = Self.codeNames(inLastCellsOf: try Repository.text("docs/reference/GLOSSARY.md"))
    #expect(names.count > 80)
    for name in names where !Self.words(in: name).isSubset(of: known) { Issue.record("\(name) is not in the sources") }
  }

  @Test("a name that is not in the code is found")
  func unknown() {
    let names = Self.codeNames(inLastCellsOf: "| a | `not.this` | `One.two(three:)`, `Four` |\n| b | c |\nd\n")
    #expect(names == ["One.two(three:)", "Four"])
    #expect(!Self.words(in: names[0]).isSubset(of: ["One", "two"]))
    #expect(Self.words(in: names[0]).isSubset(of: ["One", "two", "three"]))
  }

  @Test("every message in proto/ is named in the specification, or is part of one that is")
  func messages() throws {
    let specification = try Repository.protocolText()
    let names = try FileManager.default.contentsOfDirectory(atPath: Repository.url("proto").path)
    let files = try names.filter { $0.hasSuffix(".proto") }.map { try Repository.text("proto/\($0)") }
    let fieldTypes = Self.fieldTypesByMessage(in: files.joined(separator: "\n"))
    #expect(fieldTypes.count > 100)
    var pending: [String] = fieldTypes.keys.filter { specification.contains("`\($0)`") }
    var reached: Set<String> = []
    while let name = pending.popLast() {
      if reached.insert(name).inserted { pending += fieldTypes[name] ?? [] }
    }
    let missing: [String] = fieldTypes.keys.filter { !reached.contains($0) }.sorted()
    #expect(missing.isEmpty, "the specification does not lead to \(missing)")
  }

  private static func sources() throws -> String {
    let folder = Repository.url("Sources").path
    let names = (FileManager.default.enumerator(atPath: folder)?.allObjects ?? []).compactMap { $0 as? String }
    return try names.filter { $0.hasSuffix(".swift") }.map { try Repository.text("Sources/\($0)") }.joined()
  }

  private static func words(in text: String) -> Set<Substring> {
    Set(text.split { !($0.isLetter || $0.isNumber || $0 == "_") })
  }

  /// What stands between backticks in the last of three cells of each table row.
  private static func codeNames(inLastCellsOf document: String) -> [String] {
    document.split(separator: "\n").flatMap { line -> [String] in
      let cells = line.split(separator: "|")
      guard line.hasPrefix("|"), cells.count == 3 else { return [] }
      let parts = cells[2].split(separator: "`", omittingEmptySubsequences: false)
      return parts.indices.filter { !$0.isMultiple(of: 2) }.map { String(parts[$0]) }
    }
  }

  /// The types of the fields of each top-level message in proto text that has one field on a line.
  private static func fieldTypesByMessage(in text: String) -> [String: [String]] {
    var found: [String: [String]] = [:]
    var message: String?
    for line in text.components(separatedBy: "\n") {
      let code: String = line.components(separatedBy: "//")[0]
      let words: [String] = code.components(separatedBy: " ").filter { !$0.isEmpty }
      if line.hasPrefix("message ") {
        message = words[1]
        found[words[1]] = []
      } else if line.hasPrefix("}") {
        message = nil
      } else if let name = message, let equals = words.firstIndex(of: "="), equals >= 2 {
        found[name, default: []].append(words[equals - 2])
      }
    }
    return found
  }
}
