extension StandingRuntime {
  /// Runs code that reads or edits `config.yaml`. Standing offers are saved on this actor too, so no edit can overwrite
  /// another.
  func withConfiguration<Value: Sendable>(_ body: @Sendable (ConfigurationSource) throws -> Value) rethrows -> Value {
    try body(source)
  }
}
