import Foundation
import Jobs
import NodeAPI
import WorkerProtocol
import YAMLErrors
import Yams

/// A task in SkyPilot's YAML.
package struct TaskFile {
  /// A `workdir` that is a git repository.
  package struct Repository: Equatable {
    package let url: String
    package let reference: String?
  }

  package static let maximumBytes = 256 << 10
  private static let fields = [
    "name", "resources", "workdir", "file_mounts", "volumes", "envs", "secrets", "setup", "run", "num_nodes", "outputs",
    "near", "service", "downloads", "tool",
  ]
  /// What only SkyPilot's own servers act on.
  private static let needless = [
    "config", "experimental", "pool", "event_callback", "inputs", "api_server_access", "file_mounts_mapping",
    "volume_mounts", "_metadata",
  ]

  package let classes: [NetworkDocument.GPUClassDocument]
  package var task = JobTask()
  /// `envs` and `secrets`; nil where the file leaves the value to whoever launches it.
  package var variables: [String: String?] = [:]
  package var repository: Repository?
  /// The `service` section, which only `serve` reads.
  var serviceNode: Node?
  /// The `tool` section, which only a template has use for.
  var toolNode: Node?
  var downloads: [FileDownload] = []
  /// The variables that are declared as `secrets`.
  var secretNames: Set<String> = []
  package var storages: [Storage] = []
  /// The sources that wait for the values of their variables.
  var variableSources: [Source] = []
  /// What has no meaning here.
  package var ignored: Set<String> = []
  /// The accelerators that it names, as it writes them.
  package var accelerators: [String] = []
  /// Sentences about what is done differently than the file says.
  package var warnings: [String] = []

  /// A task that takes one GPU of any class.
  package init(classes: [NetworkDocument.GPUClassDocument]) {
    self.classes = classes
    task.resources[0].gpuClasses = classes.map(\.id)
  }

  package mutating func read(_ bytes: [UInt8]) throws {
    let yaml = PlainText.string(bytes)
    do { try readFields(of: Self.root(of: yaml)) } catch {
      guard let hint = YAMLErrorText.hint(for: yaml) else { throw error }
      throw TaskFileError("\(error) (\(hint))")
    }
  }

  private mutating func readFields(of root: Node) throws {
    for (key, value) in try pairs(root, "the task") where value.null == nil {
      switch key {
      case "name": task.name = try text(value, key)
      case "resources": task.resources = try resources(value, over: task.resources[0])
      case "workdir": try readWorkdir(value)
      case "file_mounts": for (target, source) in try pairs(value, key) { try readMount(source, at: target) }
      case "volumes": for (target, volume) in try pairs(value, key) { try readVolume(volume, at: target) }
      case "envs", "secrets", "managed_secrets": try readVariables(value, key)
      case "setup": task.setup = try text(value, key)
      case "run": task.run = try text(value, key)
      // SkyPilot's own `outputs` estimates the size of the result.
      case "outputs" where value.mapping != nil: ignored.insert(key)
      case "outputs": task.outputs = try list(value).map { try text($0, key) }
      case "service":
        serviceNode = value
        ignored.insert(key)
      case "tool":
        toolNode = value
        ignored.insert(key)
      case "downloads": downloads = try readDownloads(value)
      case "near": task.near = try text(value, key)
      case "num_nodes":
        guard let count = value.int, JobTask.machineCounts.contains(count) else {
          throw refusal(value, key, allowed: "1 to \(JobTask.machineCounts.upperBound)")
        }
        task.nodes = count
      case "ports", "image", "image_id", "accelerators":
        throw TaskFileError(
          "`\(key)` belongs under resources, as in: resources: {image_id: \"docker:IMAGE\", ports: 8080}")
      default: try skip(key, needless: Self.needless, known: Self.fields)
      }
    }
    replaceMissingAccelerators()
    if !downloads.isEmpty { task.setup = DownloadScript(downloads, .declared).text + "\n" + task.setup }
  }

  private static func root(of yaml: String) throws -> Node {
    if let excess = YAMLAliases.excess(in: yaml) { throw TaskFileError("the task \(excess)") }
    var documents: [Node] = []
    do {
      let parser = try Parser(yaml: yaml)
      while let document = try parser.nextRoot() { documents.append(document) }
    } catch {
      throw TaskFileError("the task is not valid YAML: \(YAMLErrorText.format(error))")
    }
    documents.removeAll { $0.null != nil }
    // A pipeline begins with a document that only has its name.
    if documents.count > 1,
      documents[0].mapping?.keys.allSatisfy({ ["name", "execution"].contains($0.string) }) == true
    {
      documents.removeFirst()
    }
    guard documents.count <= 1 else {
      throw TaskFileError(
        "the file is a pipeline of \(documents.count) tasks. Put each in a file of its own, and launch them in turn.")
    }
    return documents.first ?? ""
  }

  private mutating func readWorkdir(_ node: Node) throws {
    guard node.mapping != nil else {
      let source = try text(node, "workdir")
      if source.contains("://") || source.hasPrefix("git@") {
        repository = Repository(url: source, reference: nil)
      } else {
        task.mounts.insert(JobTask.Mount(source: source, target: JobTask.workdir), at: 0)
      }
      return
    }
    let fields = try section(node, "workdir", known: ["url", "ref"])
    guard let url = fields["url"] else { throw refusal(node, "workdir", allowed: "a folder, or a section with url") }
    repository = Repository(url: try text(url, "workdir.url"), reference: try fields["ref"].map { try text($0, "ref") })
  }

  /// A list names secrets that SkyPilot's server would supply. Here their values come from the command line.
  private mutating func readVariables(_ node: Node, _ key: String) throws {
    for entry in node.sequence ?? [] {
      let name = try text(entry.mapping?.keys.first ?? entry, key)
      guard !name.contains("=") else { throw refusal(entry, key, allowed: "lines of \"NAME: value\"") }
      variables[String(name.split { ":.".contains($0) }.last ?? "")] = .some(nil)
    }
    guard node.sequence == nil else { return }
    for (name, value) in try pairs(node, key) {
      let variable = String(name.trimmingPrefix("secrets:"))
      variables[variable] = .some(value.null == nil ? try text(value, name) : nil)
      if key != "envs" { secretNames.insert(variable) }
    }
  }

  /// Its warnings, and one about what it ignores.
  package var allWarnings: [String] {
    guard !ignored.isEmpty else { return warnings }
    return warnings + ["These fields do not apply here and are ignored: \(ignored.sorted().joined(separator: ", "))."]
  }

  /// Whether it sends files of this computer, or uses its credentials.
  var readsThisComputer: Bool {
    !task.mounts.isEmpty || repository != nil || !storages.isEmpty || !variableSources.isEmpty
  }

  /// - Parameter task: what kind of task it is, for the error.
  package func refuseCredentials(of task: String) throws(TaskFileError) {
    guard repository != nil || !storages.isEmpty else { return }
    throw TaskFileError("\(task) cannot have buckets, volumes or a repository, since they use the owner's credentials")
  }

  // MARK: YAML

  mutating func skip(_ key: String, needless: [String], known: [String]) throws {
    guard needless.contains(key) else {
      throw TaskFileError("a field", is: key, allowed: known.joined(separator: ", "))
    }
    ignored.insert(key)
  }

  /// The fields of a section that have values.
  mutating func section(_ node: Node, _ name: String, known: [String], needless: [String] = []) throws -> [String: Node]
  {
    var fields: [String: Node] = [:]
    for (key, value) in try pairs(node, name) where value.null == nil {
      if known.contains(key) { fields[key] = value } else { try skip(key, needless: needless, known: known) }
    }
    return fields
  }

  /// The entries of a mapping. Those that it merges in with `<<` come first, so that its own replace them.
  func pairs(_ node: Node, _ name: String) throws -> [(String, Node)] {
    guard let mapping = node.mapping else { throw refusal(node, name, allowed: "lines of \"key: value\"") }
    let all = try mapping.map { (try text($0.key, name), $0.value) }
    let own = all.filter { $0.0 != "<<" }
    let merged = try all.filter { $0.0 == "<<" }.flatMap { list($0.1) }.flatMap { try pairs($0, name) }
    return merged.filter { entry in !own.contains { $0.0 == entry.0 } } + own
  }

  func list(_ node: Node) -> [Node] { node.sequence.map(Array.init) ?? [node] }

  func text(_ node: Node, _ name: String) throws -> String { try value(node, name, allowed: "a string") { $0 } }

  func value<Value>(_ node: Node, _ name: String, allowed: String, _ read: (String) -> Value?) throws -> Value {
    guard let value = node.scalar.flatMap({ read($0.string) }) else { throw refusal(node, name, allowed: allowed) }
    return value
  }

  /// The same for a field of a section; nil if the section does not have it.
  func value<Value>(of name: String, in fields: [String: Node], allowed: String, _ read: (String) -> Value?) throws
    -> Value?
  {
    try fields[name].map { try value($0, name, allowed: allowed, read) }
  }

  func refusal(_ node: Node, _ name: String, allowed: String) -> TaskFileError {
    TaskFileError(
      name + (node.mark.map { " in line \($0.line)" } ?? ""), is: node.scalar?.string ?? "a list or a section",
      allowed: allowed)
  }
}
