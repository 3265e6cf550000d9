import Programs

/// A version such as `4.3.1`.
struct ProgramVersion: Comparable, Sendable, CustomStringConvertible {
  private let numbers: [Int]

  init(_ numbers: Int...) { self.numbers = numbers }

  /// The first version in a text such as `podman version 4.3.1`.
  init?(in text: String) {
    guard let match = text.firstMatch(of: /[0-9]+(\.[0-9]+)+/) else { return nil }
    numbers = match.0.split(separator: ".").compactMap { Int($0) }
  }

  /// What a program answers to `--version`; nil when it is not installed or does not say.
  init?(of program: String) {
    guard let text = try? Program.run(program, ["--version"]) else { return nil }
    self.init(in: text)
  }

  var description: String { numbers.map(String.init).joined(separator: ".") }

  static func < (left: Self, right: Self) -> Bool { left.numbers.lexicographicallyPrecedes(right.numbers) }
}
