/// Which folders of one module depend on which, judged by the top-level types that they name.
struct FolderGraph {
  private(set) var dependencies: [String: Set<String>] = [:]

  init(_ files: [(folder: String, source: String)]) {
    let code = files.map { (folder: $0.folder, code: SwiftCode($0.source)) }
    let declaration = /(?:@\w+ |package |final )*(?:struct|class|enum|actor|protocol|typealias) (\w+)/
    var owners: [Substring: String] = [:]
    for file in code {
      for line in file.code.text.split(separator: "\n") where line.first != " " {
        if let match = line.prefixMatch(of: declaration) { owners[match.1] = file.folder }
      }
    }
    for file in code {
      let named = file.code.words.filter { $0.before != "." }.compactMap { owners[$0.text] }
      dependencies[file.folder, default: []].formUnion(named.filter { $0 != file.folder })
    }
  }

  var foldersInCycles: [String] { dependencies.keys.filter { reachable(from: $0).contains($0) }.sorted() }

  private func reachable(from start: String) -> Set<String> {
    var reached: Set<String> = []
    var unvisited = [start]
    while let folder = unvisited.popLast() {
      unvisited += dependencies[folder, default: []].filter { reached.insert($0).inserted }
    }
    return reached
  }
}
