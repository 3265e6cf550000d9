import Files
import Foundation
import YAMLErrors
import Yams

/// The text of `config.yaml`, for editing. Only the sections that change are rewritten, so the owner's comments
/// elsewhere stay.
package struct ConfigurationText {
  private let path: String
  private let original: String
  private(set) var text: String

  /// Reads the file, which may be missing.
  init(path: String) throws(ConfigurationError) {
    self.path = path
    original = try ConfigurationFile.text(at: path)
    if let excess = YAMLAliases.excess(in: original) {
      throw ConfigurationError.notYAML(path: path, why: "it \(excess)")
    }
    text = original
  }

  /// Sets a key, or removes it for nil. The text must be valid: check it with ``ConfigurationSource/layers(draft:)``.
  mutating func set(_ key: ConfigurationKey, to value: Node?) throws {
    let before = try Yams.compose(yaml: text)?.mapping ?? [:]
    let after = Self.setting(key.components[...], to: value, in: before)
    guard after != before else { return }
    text = try replacingSection(key.components[0], of: before, with: after[key.components[0]])
    // A file in braces, or with keys such as `pay.other` at the top, has no section whose lines can be replaced.
    if !isEquivalent(to: after) {
      text = try Yams.serialize(node: .mapping(after), width: -1, allowUnicode: true)
    }
    guard text.utf8.count <= ConfigurationFile.maximumBytes else {
      throw FileError.tooLong(path: path, limit: ConfigurationFile.maximumBytes)
    }
  }

  /// Whether the text differs from the file.
  package var isChanged: Bool { text != original }

  /// Writes the file if its text has changed. A symbolic link in its place stays.
  package func save() throws {
    guard isChanged else { return }
    try WholeFile.replace(URL(fileURLWithPath: path).resolvingSymlinksInPath().path, with: text)
  }

  /// Writes the value in nested sections, and removes it wherever the file spells the key with dots.
  private static func setting(_ names: ArraySlice<String>, to value: Node?, in mapping: Node.Mapping) -> Node.Mapping {
    var mapping = mapping
    for count in 1...names.count {
      let name = names.prefix(count).joined(separator: ".")
      let rest = names.dropFirst(count)
      let newValue = count == 1 ? value : nil
      guard !rest.isEmpty else {
        mapping[name] = newValue
        continue
      }
      let section = mapping[name]?.mapping ?? [:]
      let changed = setting(rest, to: newValue, in: section)
      if changed != section { mapping[name] = changed.isEmpty ? nil : .mapping(changed) }
    }
    return mapping
  }

  private func isEquivalent(to root: Node.Mapping) -> Bool {
    do { return try Yams.compose(yaml: text)?.mapping ?? [:] == root } catch { return false }
  }

  private func replacingSection(_ name: String, of root: Node.Mapping, with section: Node?) throws -> String {
    var lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    if lines.last == "" { lines.removeLast() }
    let starts = root.map { (name: $0.key.string, line: ($0.key.mark?.line ?? 1) - 1) }
    let start = min(lines.count, starts.first { $0.name == name }?.line ?? .max)
    var end = min(lines.count, starts.first { $0.line > start }?.line ?? .max)
    // Blank lines and comments in front of the next section belong to it.
    while end > start, lines[end - 1].isEmpty || lines[end - 1].hasPrefix("#") { end -= 1 }
    let written = try section.map { try Yams.serialize(node: Node([(Node(name), $0)]), width: -1, allowUnicode: true) }
    let writtenLines = written?.split(separator: "\n", omittingEmptySubsequences: false).dropLast() ?? []
    lines.replaceSubrange(start..<end, with: writtenLines)
    return lines.map { $0 + "\n" }.joined()
  }
}
