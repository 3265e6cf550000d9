import Market
import Yams

/// Where the settings come from: read at the start, and again on SIGHUP.
package struct ConfigurationSource: Sendable {
  /// The values on the command line, by the settings' names.
  let flags: [String: [String]]
  let environment: [String: String]
  /// The path of the file, which may be missing.
  let path: String
  package let genesis: Genesis
  let sections: [any SettingsSection.Type]
  /// Edits and reloads take turns here, so that none undoes another.
  let edits = TaskQueue()

  /// What each layer says now, or would with `draft` as the file's text.
  package func layers(draft: String? = nil) throws(ConfigurationError) -> ConfigurationLayers {
    try ConfigurationLayers(
      flags: flags, environment: environment, path: path, draft: draft, classes: genesis.gpuClasses.map(\.id),
      sections: sections)
  }

  /// The file with new values for some settings, by their names. An empty value removes its setting.
  ///
  /// - Throws: if the node would not start with that file.
  package func edited(_ values: [String: String]) throws -> ConfigurationText {
    try edited(texts: values.mapValues { $0.isEmpty ? [] : [$0] })
  }

  /// The same for settings that may be lists.
  func edited(texts values: [String: [String]]) throws -> ConfigurationText {
    var file = try ConfigurationText(path: path)
    for entry in try layers(draft: file.text).entries {
      guard let texts = values[entry.key.name], entry.layer != .file || entry.texts != texts else { continue }
      let nodes = texts.map(Self.quoted)
      let isList = entry.key.kind == .list && !nodes.isEmpty
      try file.set(entry.key, to: isList ? Node(nodes) : nodes.first)
    }
    do throws(ConfigurationError) {
      _ = try NodeSettings(try layers(draft: file.text), genesis: genesis)
    } catch {
      // A new value has no line in the file yet.
      guard case .value(let name, _, let value, let allowed) = error, values[name] != nil else { throw error }
      throw ConfigurationError.value(name: name, location: nil, value: value, allowed: allowed)
    }
    return file
  }

  /// The file with a changed list.
  ///
  /// - Throws: if the node would not start with that file.
  package func edited(list name: String, _ change: (inout [String]) throws -> Void) throws -> ConfigurationText {
    var values = try layers().entries.first { $0.key.name == name }?.texts ?? []
    try change(&values)
    return try edited(texts: [name: values])
  }

  /// Quotes keep an address such as 0x12 from being read as a number.
  private static func quoted(_ value: String) -> Node { Node(value, Tag(.str), .doubleQuoted) }

  /// The settings as they are now.
  package func settings() throws(ConfigurationError) -> NodeSettings {
    try NodeSettings(try layers(), genesis: genesis)
  }
}
