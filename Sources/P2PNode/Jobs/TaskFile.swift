import Foundation
import Jobs
import Market
import NodeAPI
import Yams

/// Why a job is not launched or cannot go on.
struct JobError: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
  init(_ name: String, is value: String, allowed: String) {
    description = "\(name) is \"\(value.excerpt)\"; allowed: \(allowed)"
  }
}

/// A task in SkyPilot's YAML.
struct TaskFile {
  static let maximumBytes = 256 << 10
  private static let fields = [
    "name", "resources", "workdir", "file_mounts", "envs", "secrets", "setup", "run", "num_nodes", "outputs", "near",
  ]
  private static let needless = ["config", "experimental", "service", "pool", "event_callback", "inputs"]

  let classes: [NetworkDocument.GPUClassDocument]
  var task = JobTask()
  /// `envs` and `secrets`; nil where the file leaves the value to whoever launches it.
  var variables: [String: String?] = [:]
  /// What means nothing here.
  var ignored: Set<String> = []

  /// A task that takes one GPU of any class.
  init(classes: [NetworkDocument.GPUClassDocument]) {
    self.classes = classes
    task.resources[0].gpuClasses = classes.map(\.id)
  }

  mutating func read(_ bytes: [UInt8]) throws {
    let yaml = String(decoding: PlainText.utf8(bytes), as: UTF8.self)
    // A few lines of aliases can stand for gigabytes.
    let aliases = yaml.contains(/&\w/) ? yaml.matches(of: /[:,?\[{-]\s*\*\w/).count : 0
    guard aliases <= 24 else { throw JobError("the task has \(aliases) aliases; allowed: 24") }
    let root: Node?
    do { root = try Yams.compose(yaml: yaml) } catch {
      throw JobError("the task is not one document of YAML: " + "\(error)".prefix(300))
    }
    for (key, value) in try pairs(root ?? "", "the task") where value.null == nil {
      switch key {
      case "name": task.name = try text(value, key)
      case "resources": task.resources = try resources(value, over: task.resources[0])
      case "workdir": task.mounts.insert(try mount(value, at: JobTask.workdir, key), at: 0)
      case "file_mounts": task.mounts += try pairs(value, key).map { try mount($1, at: $0, "\(key).\($0)") }
      case "envs", "secrets":
        for (name, value) in try pairs(value, key) {
          variables[name] = .some(value.null == nil ? try text(value, name) : nil)
        }
      case "setup": task.setup = try text(value, key)
      case "run": task.run = try text(value, key)
      case "outputs": task.outputs = try list(value).map { try text($0, key) }
      case "near": task.near = try text(value, key)
      case "num_nodes":
        guard let count = value.int, JobTask.machineCounts.contains(count) else {
          throw refusal(value, key, allowed: "1 to \(JobTask.machineCounts.upperBound)")
        }
        task.nodes = count
      default: try skip(key, needless: Self.needless, known: Self.fields)
      }
    }
    guard !task.resources.isEmpty else {
      throw JobError("this market has none of the task's accelerators; `p2pnode classes` lists what it has")
    }
  }

  private func mount(_ node: Node, at target: String, _ name: String) throws -> JobTask.Mount {
    guard let source = node.scalar?.string, !source.contains("://") else {
      throw refusal(node, name, allowed: "a local path; fetch buckets and repositories in setup")
    }
    return JobTask.Mount(source: source, target: target)
  }

  mutating func skip(_ key: String, needless: [String], known: [String]) throws {
    guard needless.contains(key) else { throw JobError("a field", is: key, allowed: known.joined(separator: ", ")) }
    ignored.insert(key)
  }

  func pairs(_ node: Node, _ name: String) throws -> [(String, Node)] {
    guard let mapping = node.mapping else { throw refusal(node, name, allowed: "lines of \"key: value\"") }
    return try mapping.map { (try text($0.key, name), $0.value) }
  }

  func list(_ node: Node) -> [Node] { node.sequence.map(Array.init) ?? [node] }

  func text(_ node: Node, _ name: String) throws -> String { try value(node, name, allowed: "one text") { $0 } }

  func value<Value>(_ node: Node, _ name: String, allowed: String, _ read: (String) -> Value?) throws -> Value {
    guard let value = node.scalar.flatMap({ read($0.string) }) else { throw refusal(node, name, allowed: allowed) }
    return value
  }

  private func refusal(_ node: Node, _ name: String, allowed: String) -> JobError {
    JobError(
      name + (node.mark.map { " in line \($0.line)" } ?? ""), is: node.scalar?.string ?? "a list or a section",
      allowed: allowed)
  }
}
