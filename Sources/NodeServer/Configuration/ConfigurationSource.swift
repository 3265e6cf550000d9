import Market

/// Where the settings come from: read at the start, and again on SIGHUP.
package struct ConfigurationSource: Sendable {
  let flags: [String: [String]]
  let environment: [String: String]
  /// The path of the file, which may be missing.
  let path: String
  package let genesis: Genesis

  /// - Parameters:
  ///   - flags: the values on the command line, by the settings' names.
  ///   - environment: the process's variables.
  ///   - path: where the configuration file would be.
  package init(flags: [String: [String]], environment: [String: String], path: String, genesis: Genesis) {
    self.flags = flags
    self.environment = environment
    self.path = path
    self.genesis = genesis
  }

  /// What each layer says now, or would with `draft` as the file's text.
  package func layers(draft: String? = nil) throws(ConfigurationError) -> ConfigurationLayers {
    try ConfigurationLayers(
      flags: flags, environment: environment, path: path, draft: draft, classes: genesis.gpuClasses.map(\.id))
  }

  /// The settings as they are now.
  package func settings() throws(ConfigurationError) -> NodeSettings {
    try NodeSettings(try layers(), genesis: genesis)
  }
}
