import Configuration
import Files
import Foundation
import NodeAPI
import YAMLErrors
import Yams

/// `config.yaml` of a data directory: its values, and the line of each key.
struct ConfigurationFile: Sendable {
  /// The largest file in bytes, hundreds of times the size of all settings.
  static let maximumBytes = 256 << 10

  /// The file's path.
  let path: String
  let values: YAMLSnapshot
  /// The line of each key, by its name.
  let lines: [String: Int]

  /// The file's text; empty when it is missing.
  static func text(at path: String) throws(ConfigurationError) -> String {
    do throws(FileError) {
      return try WholeFile.readIfPresent(path, limit: maximumBytes).map { PlainText.string($0) } ?? ""
    } catch {
      throw .unreadable(error.description)
    }
  }

  /// Reads the file's text; nil when it is empty.
  ///
  /// - Parameter known: all settings; any other key is an error.
  init?(_ text: String, path: String, known: [ConfigurationKey], sections: [any SettingsSection.Type])
    throws(ConfigurationError)
  {
    // No setting has a dash.
    let text = PlainText.withHyphens(text)
    if let excess = YAMLAliases.excess(in: text) { throw .notYAML(path: path, why: "it \(excess)") }
    let root: Node?
    do { root = try Yams.compose(yaml: text) } catch { throw .notYAML(path: path, why: YAMLErrorText.format(error)) }
    guard let root, root.null == nil else { return nil }
    guard var mapping = root.mapping else {
      throw .notYAML(path: path, why: "it has to be lines of \"key: value\"")
    }
    self.path = path
    do {
      var isRewritten = false
      for section in sections where try section.flatten(&mapping, path: path) { isRewritten = true }
      var lines: [String: Int] = [:]
      try Self.walk(mapping, path: path, section: [], known: known, into: &lines)
      self.lines = lines
      let utf8 = Array((isRewritten ? try Yams.serialize(node: .mapping(mapping)) : text).utf8)
      values = try YAMLSnapshot(data: utf8.span.bytes, providerName: path, parsingOptions: .default)
    } catch let error as ConfigurationError {
      throw error
    } catch {
      throw .notYAML(path: path, why: YAMLErrorText.format(error))
    }
  }

  /// Where a setting is in the file, such as `config.yaml, line 3`.
  func location(of key: ConfigurationKey) -> String { Self.location(path, lines[key.name]) }

  static func location(_ path: String, _ line: Int?) -> String { line.map { "\(path), line \($0)" } ?? path }

  /// Notes the lines of a mapping's keys, and refuses unknown keys.
  private static func walk(
    _ mapping: Node.Mapping, path: String, section: [String], known: [ConfigurationKey], into lines: inout [String: Int]
  ) throws(ConfigurationError) {
    for (key, value) in mapping {
      let line = key.mark?.line
      let location = location(path, line)
      let name = (section + [key.string ?? ""]).joined(separator: ".")
      if let setting = known.first(where: { $0.name == name }) {
        guard value.mapping == nil else {
          throw .shape(key: name, location: location, expected: "one value; allowed: \(setting.allowed)")
        }
        let isList = setting.kind == .list
        guard (value.sequence != nil) == isList else {
          let expected = "\(isList ? "a list" : "one value"); allowed: \(setting.allowed)"
          throw .shape(key: name, location: location, expected: expected)
        }
        lines[name] = line
      } else if known.contains(where: { $0.name.hasPrefix(name + ".") }) {
        guard value.null == nil else { continue }
        guard let inner = value.mapping else {
          throw .shape(key: name, location: location, expected: "a section of keys and values")
        }
        try walk(inner, path: path, section: section + [key.string ?? ""], known: known, into: &lines)
      } else {
        let names = known.map(\.name)
        throw .unknownKey(
          name, location: location, near: NearestWord.suggestions(for: name, among: names), known: names)
      }
    }
  }
}
