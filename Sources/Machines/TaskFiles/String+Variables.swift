extension String {
  /// The text with the values of `$NAME` and `${NAME}`. An unknown name stays as it is.
  package func filled(with variables: [String: String]) -> String {
    replacing(/\$\{?(\w+)\}?/) { variables[String($0.1)] ?? String($0.0) }
  }
}
