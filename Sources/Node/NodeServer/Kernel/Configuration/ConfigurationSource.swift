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
    var file = try ConfigurationText(path: path)
    for entry in try layers(draft: file.text).entries {
      guard let value = values[entry.key.name], entry.layer != .file || entry.texts != [value] else { continue }
      try file.set(entry.key, to: value.isEmpty ? nil : Self.quoted(value))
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
    var file = try ConfigurationText(path: path)
    for entry in try layers(draft: file.text).entries where entry.key.name == name {
      var values = entry.texts
      try change(&values)
      try file.set(entry.key, to: values.isEmpty ? nil : Node(values.map(Self.quoted)))
    }
    _ = try NodeSettings(try layers(draft: file.text), genesis: genesis)
    return file
  }

  /// Quotes keep an address such as 0x12 from being read as a number.
  private static func quoted(_ value: String) -> Node { Node(value, Tag(.str), .doubleQuoted) }

  /// The settings as they are now.
  package func settings() throws(ConfigurationError) -> NodeSettings {
    try NodeSettings(try layers(), genesis: genesis)
  }
}
