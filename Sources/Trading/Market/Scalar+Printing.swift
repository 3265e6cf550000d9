extension Unicode.Scalar {
  /// Whether a terminal may do something else with the character than show it.
  package var isUnprintable: Bool {
    switch properties.generalCategory {
    case .control, .format, .lineSeparator, .paragraphSeparator, .surrogate: true
    default: false
    }
  }
}
