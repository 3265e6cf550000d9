import Configuration
import NodeAPI
import Synchronization

/// The sources of a value; the first one that has it counts.
package enum ConfigurationLayer: Int, CaseIterable, Sendable {
  case flag
  case environment
  case file
  case standard

  /// The name in the output of `config`.
  package var name: String {
    switch self {
    case .flag: "flag"
    case .environment: "environment"
    case .file: "file"
    case .standard: "default"
    }
  }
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
    let file = try ConfigurationFile(text, path: path, known: known, sections: sections)
    let origins = OriginRecorder()
    let reader = ConfigReader(
      providers: [
        Self.flagProvider(flags, known: known),
        EnvironmentVariablesProvider(environmentVariables: variables).prefixKeys(with: "p2pnode"),
        file.map { SnapshotProvider(values: $0.values) as any ConfigProvider } ?? InMemoryProvider(values: [:]),
        Self.standardProvider(known),
      ], accessReporter: origins)
    entries = known.compactMap { key in
      let texts = Self.texts(of: key, in: reader)
      let layer = texts.isEmpty ? nil : origins.last
      let location: String? =
        switch layer {
        case .flag?: key.flag
        case .environment?: key.variable
        case .file?: file?.location(of: key)
        case .standard?, nil: nil
        }
      let isShown = layer != nil || !key.name.hasPrefix(ConfigurationKey.pricePrefix)
      return isShown ? Entry(key: key, texts: texts, layer: layer, location: location) : nil
    }
  }

  /// The entry of a setting.
  subscript(key: ConfigurationKey) -> Entry? { entries.first { $0.key.name == key.name } }

  private static let prefix = "P2PNODE_"

  private static func texts(of key: ConfigurationKey, in reader: ConfigReader) -> [String] {
    let name = ConfigKey(key.components)
    if key.kind == .list { return reader.stringArray(forKey: name) ?? [] }
    return reader.string(forKey: name).map { [$0] } ?? []
  }

  private static func flagProvider(_ flags: [String: [String]], known: [ConfigurationKey]) -> InMemoryProvider {
    var values: [AbsoluteConfigKey: ConfigValue] = [:]
    for key in known {
      guard let texts = flags[key.name], let first = texts.first else { continue }
      let content: ConfigContent = key.kind == .list ? .stringArray(texts) : .string(first)
      values[AbsoluteConfigKey(key.components)] = ConfigValue(content, isSecret: false)
    }
    return InMemoryProvider(name: "flags", values: values)
  }

  private static func standardProvider(_ known: [ConfigurationKey]) -> InMemoryProvider {
    var values: [AbsoluteConfigKey: ConfigValue] = [:]
    for key in known {
      if let standard = key.standard {
        values[AbsoluteConfigKey(key.components)] = ConfigValue(.string(standard), isSecret: false)
      }
    }
    return InMemoryProvider(name: "defaults", values: values)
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

/// Records the layer of the value that the reader looks up.
private final class OriginRecorder: AccessReporter {
  private let layer = Mutex<ConfigurationLayer?>(nil)

  /// The layer of the last value.
  var last: ConfigurationLayer? { layer.withLock { $0 } }

  func report(_ event: AccessEvent) {
    let index = event.providerResults.firstIndex { result in
      if case .success(let found) = result.result { found.value != nil } else { false }
    }
    layer.withLock { $0 = index.flatMap(ConfigurationLayer.init(rawValue:)) }
  }
}
