import Market

/// Why a configuration is not valid.
package enum ConfigurationError: Error, Equatable, CustomStringConvertible {
  /// The file was not read.
  case unreadable(String)
  /// The file is not YAML, or not a mapping of keys.
  case notYAML(path: String, why: String)
  /// An unknown key; `location` is where it was found, `near` what was probably meant, `known` all settings.
  case unknownKey(String, location: String, near: [String], known: [String])
  /// A value where a section is expected, or the other way round.
  case shape(key: String, location: String, expected: String)
  /// A value that is not allowed; `name` is the flag, variable or key that states it.
  case value(name: String, location: String?, value: String, allowed: String)
  /// A well-formed setting or change that cannot be used; `reason` is a sentence that says why.
  case unusable(location: String?, reason: String)

  package var description: String {
    switch self {
    case .unreadable(let why): return why
    case .notYAML(let path, let why): return "\(path) is not a valid configuration file: \(why)"
    case .unknownKey(_, _, let near, let known):
      let sections = Set(known.map { $0.prefix { $0 != "." } }).sorted()
      return near.isEmpty ? "\(brief) Allowed: \(sections.joined(separator: ", "))" : brief
    case .shape(let key, let location, let expected): return "\(prefix(location))\(key) must be \(expected)"
    case .value(let name, let location, let value, let allowed):
      return prefix(location) + InvalidValue(name, value, allowed: allowed).description
    case .unusable(let location, let reason): return prefix(location) + reason
    }
  }

  /// The description without the list of sections, which is too long for `status`.
  var brief: String {
    guard case .unknownKey(let key, let location, let near, _) = self else { return description }
    let ending = near.isEmpty ? "." : "; did you mean \(near.joined(separator: " or "))?"
    return "\(prefix(location))\"\(key.excerpt)\" is not a setting\(ending)"
  }

  private func prefix(_ location: String?) -> String { location.map { "\($0): " } ?? "" }
}
