import Market
import Yams

/// The settings of one feature.
protocol SettingsSection: Sendable {
  static var keys: [ConfigurationKey] { get }
  /// Settings that are valid, but hardly what was meant.
  var warnings: [String] { get }

  /// Reads and checks the values. Nil if they turn the feature off.
  init?(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError)

  /// Turns the section's lists of mappings in `config.yaml` into lists of texts, which is all that the layers know.
  ///
  /// - Returns: whether it has changed `root`.
  static func flatten(_ root: inout Node.Mapping, path: String) throws -> Bool
}

extension SettingsSection {
  static func flatten(_ root: inout Node.Mapping, path: String) throws -> Bool { false }

  var warnings: [String] { [] }
}
