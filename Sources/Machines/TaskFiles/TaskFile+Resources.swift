import Foundation
import Jobs
import Market
import NodeAPI
import WorkerProtocol
import Yams

/// The section `resources` of a task.
extension TaskFile {
  private static let resourceFields = [
    "accelerators", "any_of", "ordered", "cpus", "memory", "disk_size", "image_id", "ports", "max_hourly_cost",
    "autostop", "use_spot",
  ]
  /// What chooses among clouds.
  private static let needlessResources = [
    "infra", "cloud", "region", "zone", "instance_type", "disk_tier", "network_tier", "labels",
    "job_recovery", "spot_recovery", "accelerator_args", "local_disk", "priority", "priority_class", "volumes",
  ]

  /// All kinds of machines that a section allows. What it does not say is as in `base`.
  mutating func resources(_ node: Node, over base: JobTask.Resources, accelerators inherited: Node? = nil) throws
    -> [JobTask.Resources]
  {
    var one = base
    var accelerators = inherited
    var choices: (nodes: [Node], isOrdered: Bool)?
    for (key, field) in try pairs(node, "resources") where field.null == nil {
      switch key {
      case "accelerators", "gpus": accelerators = field
      // Earlier versions of SkyPilot had `candidates`.
      case "any_of", "ordered", "candidates": choices = (list(field), key == "ordered")
      case "cpus": one.millicores = try value(field, key, allowed: "a number, such as 8 or 8+", Self.millicores)
      case "memory" where field.scalar?.string.hasSuffix("x") == true: ignored.insert("memory per CPU")
      case "memory": one.memoryBytes = try value(field, key, allowed: "gigabytes, such as 64 or 64+", Self.memoryBytes)
      case "disk_size", "ephemeral_storage":
        one.diskBytes = try value(field, key, allowed: "gigabytes, such as 256 or 1TB", Self.bytes)
      case "image_id":
        one.template = try stockImage(field)
        one.image = one.template == nil ? try image(field) : nil
      case "ports":
        one.ports = try list(field).flatMap {
          try value($0, key, allowed: "a port, or up to 100 such as 8000-8010", Self.ports)
        }
      case "max_hourly_cost":
        one.hourlyMicros = try value(field, key, allowed: "an amount such as 10.50") { TypedNumber.micros($0[...]) }
      case "use_spot":
        guard let usesSpot = field.bool else { throw refusal(field, key, allowed: "true or false") }
        one.interruptible = usesSpot
      case "autostop": one.idleMs = try idle(field)
      default: try skip(key, needless: Self.needlessResources, known: Self.resourceFields)
      }
    }
    guard let choices else { return try accelerators.map { try self.accelerators($0, over: one) } ?? [one] }
    var all: [JobTask.Resources] = []
    for choice in choices.nodes {
      if choices.isOrdered, let last = all.last { one.rank = last.rank + 1 }
      all += try resources(choice, over: one, accelerators: accelerators)
    }
    return all
  }

  private func stockImage(_ node: Node) throws -> StockImage? {
    let prefix = "p2pnode:"
    guard node.scalar?.string.hasPrefix(prefix) == true else { return nil }
    let allowed = StockImage.allCases.map { prefix + $0.rawValue }.joined(separator: ", ")
    return try value(node, "image_id", allowed: allowed) { StockImage(rawValue: String($0.dropFirst(prefix.count))) }
  }

  /// A container image; nil for the image of a virtual machine. A mapping has one for each region, or for `docker`.
  private mutating func image(_ node: Node) throws -> String? {
    guard node.mapping != nil else {
      let name = try text(node, "image_id")
      if name.hasPrefix("docker:") { return String(name.trimmingPrefix("docker:")) }
      // On Kubernetes, SkyPilot takes a container image without the prefix.
      if name.contains(/^(?!skypilot:|projects\/|\/|ocid1\.)[^:]*(\/|:[A-Za-z0-9._-]+$)/) { return name }
      warnings.append("\(name) is the image of a virtual machine. The task runs in the provider's default container.")
      return nil
    }
    if let container = node["docker"] { return try text(container, "image_id") }
    return try pairs(node, "image_id").first.flatMap { try image($0.1) }
  }

  /// A list is in the order of preference; a set or a mapping has none.
  private mutating func accelerators(_ node: Node, over base: JobTask.Resources) throws -> [JobTask.Resources] {
    let name = "accelerators"
    let words =
      try node.mapping == nil
      ? list(node).map { try text($0, name) }
      : pairs(node, name).map { $1.null == nil ? "\($0):\(try text($1, name))" : $0 }
    return try words.enumerated().map { index, word in
      let request = try GPURequest(word, name: name)
      var one = base
      one.gpuClasses = AcceleratorName(request.model ?? "").matches(among: classes)
      one.gpus = request.count
      if node.sequence != nil { one.rank += index }
      accelerators.append(request.model ?? word)
      return one
    }
  }

  /// Drops the accelerators that the market lacks. If it lacks all of them, GPUs with as much memory take their place.
  mutating func replaceMissingAccelerators() {
    let named = zip(task.resources, accelerators)
    guard accelerators.count == task.resources.count, task.resources.allSatisfy(\.gpuClasses.isEmpty) else {
      task.resources.removeAll(where: \.gpuClasses.isEmpty)
      let missing = accelerators.filter { AcceleratorName($0).matches(among: classes).isEmpty }
      ignored.formUnion(missing.map { "accelerator \($0)" })
      return
    }
    task.resources = named.map { stated, name in
      var one = stated
      one.gpuClasses = AcceleratorName(name).substitutes(among: classes)
      return one
    }
    guard task.resources.contains(where: { !$0.gpuClasses.isEmpty }) else { return }
    let names = Set(accelerators).sorted().joined(separator: " or ")
    warnings.append("This market has no \(names), so the task gets a GPU with at least as much memory.")
  }

  private mutating func idle(_ node: Node) throws -> TimeSpan {
    guard node.mapping == nil else {
      for (key, _) in try pairs(node, "autostop") where key != "idle_minutes" { ignored.insert("autostop.\(key)") }
      return try idle(node["idle_minutes"] ?? "true")
    }
    return try value(node, "autostop", allowed: "true, false, minutes, or a span such as 2h") {
      ["true": TimeSpan.minute * 5, "false": TimeSpan.max, "0": TimeSpan.zero][$0.lowercased()] ?? DurationText.parse(
        $0)
        ?? DurationText.parse($0 + "m")
    }
  }

  private static func bytes(_ text: String) -> Int64? {
    guard let match = text.lowercased().wholeMatch(of: /([0-9]{1,6}) ?([mgt]?)b?/), let count = Int64(match.1) else {
      return nil
    }
    return count * (["m": 1_000_000, "t": 1_000_000_000_000][match.2] ?? 1_000_000_000)
  }

  /// More is always acceptable here, with or without a `+`.
  private static func millicores(_ text: String) -> Int64? {
    guard let match = text.wholeMatch(of: /([0-9]{1,6}(?:\.[0-9]+)?)\+?/), let count = Double(match.1) else {
      return nil
    }
    return Int64((count * 1000).rounded())
  }

  private static func memoryBytes(_ text: String) -> Int64? {
    guard let match = text.lowercased().wholeMatch(of: /([0-9]{1,9}(?:\.[0-9]+)?) ?([kmgt]?)b?\+?/),
      let count = Double(match.1)
    else { return nil }
    let units: [Substring: Double] = ["k": 1e3, "m": 1e6, "t": 1e12]
    return Int64(exactly: (count * (units[match.2] ?? 1e9)).rounded())
  }

  private static func ports(_ text: String) -> [Int]? {
    let ends = text.components(separatedBy: "-").map { Int(UInt16($0) ?? 0) }
    guard ends.count <= 2, let last = ends.last, ends[0] > 0, (0..<100).contains(last - ends[0]) else { return nil }
    return Array(ends[0]...last)
  }
}
