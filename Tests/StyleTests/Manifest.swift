/// What the style rules need of `Package.swift`: the targets, their folders, and what each may import.
struct Manifest {
  struct Target: Equatable {
    var name: String
    /// Where its sources are, relative to the root.
    var path: String
    var dependencies: [String]
    var isTest: Bool
  }

  private(set) var targets: [Target] = []

  init(_ source: String) {
    let lines = source.split(separator: "\n").filter { !$0.drop { $0.isWhitespace }.hasPrefix("//") }
    for declaration in lines.joined(separator: "\n").split(separator: "\nlet ") {
      let group = declaration.firstMatch(of: /= (?:group|testGroup)\(\s*"(\w+)"/).map { "\($0.1)/" } ?? ""
      let calls = declaration.matches(of: /\.(target|executableTarget|testTarget|systemLibrary)\(\s*name: "(\w+)"/)
      for call in calls {
        let name = String(call.2)
        let isTest = call.1 == "testTarget"
        // The dependencies and the path come before any argument with parentheses.
        let arguments = declaration[call.range.upperBound...].prefix { $0 != ")" }
        let list = arguments.firstMatch(of: /dependencies: \[([^\]]*)/)?.1 ?? ""
        let dependencies = list.matches(of: /\w+/).map { String($0.0) }
        let statedPath = arguments.firstMatch(of: /path: "([^"]+)/).map { String($0.1) }
        let path = statedPath ?? "\(isTest ? "Tests" : "Sources")/\(group)\(name)"
        targets.append(Target(name: name, path: path, dependencies: dependencies, isTest: isTest))
      }
    }
  }

  /// A target's name with those of all that it depends on, also indirectly.
  func modules(neededBy name: String) -> Set<String> {
    let dependencies = targets.first { $0.name == name }?.dependencies ?? []
    return dependencies.reduce(into: [name]) { $0.formUnion(modules(neededBy: $1)) }
  }

  /// The target to which the file at `path` belongs, or nil.
  func target(ofFile path: String) -> Target? { targets.first { path.hasPrefix($0.path + "/") } }
}
