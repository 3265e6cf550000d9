import Configuration
import NodeAPI
import YAMLErrors

/// The sources of a value; the first one that has it counts.
package enum ConfigurationLayer: String, Sendable {
  case flag
  case environment
  case file
  case standard = "default"

  /// The name in the output of `config`.
  package var name: String { rawValue }
}

/// The settings of all layers together: the text of each, and where it comes from.
package struct ConfigurationLayers: Sendable {
  /// A setting's value.
  package struct Entry: Sendable {
    package let key: ConfigurationKey
    /// The text, or the texts of a list; empty without a value.
    package let texts: [String]
    /// The layer that the value comes from; nil without a value.
    package let layer: ConfigurationLayer?
    /// The flag, the variable, or the line of the file.
    package let location: String?
  }

  /// The settings, in the order in which they are shown.
  package let entries: [Entry]
  let sections: [any SettingsSection.Type]

  /// - Parameters:
  ///   - flags: the values on the command line, by the settings' names.
  ///   - environment: the process's variables.
  ///   - path: where the file would be.
  ///   - draft: a text that counts in the place of the file's.
  ///   - classes: the ids of the market's GPU classes.
  init(
    flags: [String: [String]], environment: [String: String], path: String, draft: String? = nil, classes: [String],
    sections: [any SettingsSection.Type]
  ) throws(ConfigurationError) {
    self.sections = sections
    let known = ConfigurationKey.all(with: sections).flatMap { $0.isPerClass ? classes.map($0.forClass) : [$0] }
    let variables = environment.filter { $0.key.hasPrefix(Self.prefix) && !$0.value.isEmpty }
    try Self.check(variables, known: known)
    let text = if let draft { draft } else { try ConfigurationFile.text(at: path) }
    let file: ConfigurationFile?
    do { file = try ConfigurationFile(text, path: path, known: known, sections: sections) } catch {
      guard let hint = YAMLErrorText.hint(for: text) else { throw error }
      throw .unreadable("\(error.brief) (\(hint))")
    }
    let provider = EnvironmentVariablesProvider(environmentVariables: variables).prefixKeys(with: "p2pnode")
    let environmentValues = provider.snapshot()
    func entry(of key: ConfigurationKey) -> Entry? {
      if let texts = flags[key.name], !texts.isEmpty {
        return Entry(key: key, texts: texts, layer: .flag, location: key.flag)
      }
      if let texts = Self.texts(of: key, in: environmentValues) {
        return Entry(key: key, texts: texts, layer: .environment, location: key.variable)
      }
      if let file, let texts = Self.texts(of: key, in: file.values) {
        return Entry(key: key, texts: texts, layer: .file, location: file.location(of: key))
      }
      return key.standard.map { Entry(key: key, texts: [$0], layer: .standard, location: nil) }
    }
    entries = known.compactMap { key in
      // An empty list overrides the lower layers, and leaves the setting without a value.
      if let found = entry(of: key), !found.texts.isEmpty { return found }
      let isShown = !key.name.hasPrefix(ConfigurationKey.pricePrefix)
      return isShown ? Entry(key: key, texts: [], layer: nil, location: nil) : nil
    }
  }

  /// The entry of a setting.
  subscript(key: ConfigurationKey) -> Entry? { entries.first { $0.key.name == key.name } }

  private static let prefix = "P2PNODE_"

  /// Nil if the layer does not mention the setting.
  private static func texts(of key: ConfigurationKey, in values: any ConfigSnapshot) -> [String]? {
    let type: ConfigType = key.kind == .list ? .stringArray : .string
    guard let found = try? values.value(forKey: AbsoluteConfigKey(key.components), type: type) else { return [] }
    switch found.value?.content {
    case .string(let text): return [text]
    case .stringArray(let texts): return texts
    default: return nil
    }
  }

  /// Refuses a variable whose name is nearly that of a setting. Other variables with the prefix are left alone, such as
  /// those of the build.
  private static func check(_ variables: [String: String], known: [ConfigurationKey]) throws(ConfigurationError) {
    let names = known.map(\.variable)
    let suffixes = names.map { $0.dropFirst(prefix.count).lowercased() }
    for name in variables.keys.sorted() where !(names + ConfigurationKey.otherVariables).contains(name) {
      let word = String(name.dropFirst(prefix.count)).lowercased()
      let near = NearestWord.suggestions(for: word, among: suffixes).map { prefix + $0.uppercased() }
      guard !near.isEmpty else { continue }
      throw .unknownKey(name, location: "the environment", near: near, known: names)
    }
  }
}
