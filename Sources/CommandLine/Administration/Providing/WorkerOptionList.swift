import Market

/// The words of a worker's command line, grouped into options.
struct WorkerOptionList {
  struct Option: Equatable {
    let name: String
    var value: String?

    /// A value that looks like an option has to stay attached to its own.
    var words: [String] { value.map { $0.hasPrefix("-") ? ["\(name)=\($0)"] : [name, $0] } ?? [name] }
    var text: String { words.map(\.shellWord).joined(separator: " ") }
  }

  private static let repeatable: Set<String> = [
    "--allow", "--dns", "--gpu", "--idle-gpu", "--idle-machine", "--image", "--only-to",
  ]

  private var options: [Option] = []

  init(_ words: [String]) {
    for word in words {
      // The command of idle work may itself begin with hyphens.
      if let last = options.last, last.value == nil, last.name == "--idle" || !word.hasPrefix("--") {
        options[options.count - 1].value = word
      } else {
        let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        options.append(Option(name: parts[0], value: parts.dropFirst().first))
      }
    }
  }

  /// The words of both lists. An option that takes only one value gets the new one.
  func words(adding added: WorkerOptionList) -> [String] {
    let replaced = Set(added.options.map(\.name)).subtracting(Self.repeatable)
    let kept = options.filter { added.options.contains($0) || !replaced.contains($0.name) }
    return (kept + added.options(missingFrom: self)).flatMap(\.words)
  }

  func options(missingFrom other: WorkerOptionList) -> [Option] { options.filter { !other.options.contains($0) } }
}
