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

  /// What apt would install; nil if it has no such package.
  init?(ofPackage name: String) {
    let record = try? Program.run("apt-cache", ["show", "--no-all-versions", name])
    guard let line = record?.split(separator: "\n").first(where: { $0.hasPrefix("Version:") }) else { return nil }
    self.init(in: String(line))
  }

  var description: String { numbers.map(String.init).joined(separator: ".") }

  static func < (left: Self, right: Self) -> Bool { left.numbers.lexicographicallyPrecedes(right.numbers) }
}
