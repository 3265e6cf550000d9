import Market

/// Lengths of time in milliseconds.
enum Milliseconds {
  static let second: TimeSpan = 1000
  static let minute = 60 * second
  static let hour = 60 * minute
  static let day = 24 * hour
}
