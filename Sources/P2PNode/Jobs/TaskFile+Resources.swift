import Foundation
import Jobs
import Market
import NodeAPI
import Yams

/// The section `resources` of a task.
extension TaskFile {
  private static let resourceFields = [
    "accelerators", "any_of", "ordered", "cpus", "memory", "disk_size", "image_id", "ports", "max_hourly_cost",
    "autostop",
  ]
  /// What chooses among clouds.
  private static let needlessResources = [
    "infra", "cloud", "region", "zone", "instance_type", "use_spot", "disk_tier", "network_tier",
    "labels",
    "job_recovery", "spot_recovery", "accelerator_args", "local_disk", "priority",
  ]

  /// All kinds of machines that a section allows. What it does not say is as in `base`.
  mutating func resources(_ node: Node, over base: JobTask.Resources, accelerators inherited: Node? = nil) throws
    -> [JobTask.Resources]
  {
    var (one, accelerators) = (base, inherited)
    var choices: (nodes: [Node], isOrdered: Bool)?
    for (key, field) in try pairs(node, "resources") where field.null == nil {
      switch key {
      case "accelerators", "gpus": accelerators = field
      case "any_of", "ordered": choices = (list(field), key == "ordered")
      case "cpus": one.millicores = try value(field, key, allowed: "a number, such as 8 or 8+", Self.millicores)
      case "memory" where field.scalar?.string.hasSuffix("x") == true: ignored.insert("memory per CPU")
      case "memory": one.memoryBytes = try value(field, key, allowed: "gigabytes, such as 64 or 64+", Self.memoryBytes)
      case "disk_size": one.diskBytes = try value(field, key, allowed: "gigabytes, such as 256 or 1TB", Self.bytes)
      case "image_id":
        one.image = try value(field, key, allowed: "docker:IMAGE") {
          $0.hasPrefix("docker:") ? String($0.dropFirst(7)) : nil
        }
      case "ports":
        one.ports = try list(field).flatMap {
          try value($0, key, allowed: "a port, or up to 100 such as 8000-8010", Self.ports)
        }
      case "max_hourly_cost":
        one.hourlyMicros = try value(field, key, allowed: "an amount such as 10.50") { TypedNumber.micros($0[...]) }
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

  /// A list is in the order of preference; a set or a mapping has none.
  private mutating func accelerators(_ node: Node, over base: JobTask.Resources) throws -> [JobTask.Resources] {
    let name = "accelerators"
    let words =
      try node.mapping == nil
      ? list(node).map { try text($0, name) }
      : pairs(node, name).map { $1.null == nil ? "\($0):\(try text($1, name))" : $0 }
    return try words.enumerated().compactMap { index, word in
      let parts = word.split(separator: ":", maxSplits: 1)
      guard let model = parts.first, let count = parts.count == 1 ? 1 : Double(parts[1]), count > 0, count <= 4096
      else {
        throw JobError(name, is: word, allowed: "a model and 1 to 4096 GPUs, such as H100:8")
      }
      var one = base
      (one.gpuClasses, one.gpus) = (gpuClasses(named: String(model)), Int64(count.rounded(.up)))
      if node.sequence != nil { one.rank += index }
      if one.gpuClasses.isEmpty { ignored.insert("accelerator \(model)") }
      return one.gpuClasses.isEmpty ? nil : one
    }
  }

  /// The classes that `h100-sxm-80g`, `H100`, `A100-80GB` or `40GB+` stands for.
  func gpuClasses(named name: String) -> [String] {
    let name = name.lowercased()
    if classes.contains(where: { $0.id == name }) { return [name] }
    let least = name.hasSuffix("+") ? Self.bytes(String(name.dropLast())) : nil
    let wanted = Set(name.replacing("gb", with: "g").components(separatedBy: "-"))
    return classes.filter { one in
      // Drivers keep a part of a board's memory.
      if let least { return one.vramMib >= least / 1_050_000 }
      return wanted.isSubset(
        of: one.id.components(separatedBy: "-") + [one.model.lowercased().replacing(" ", with: "")])
    }.map(\.id)
  }

  private mutating func idle(_ node: Node) throws -> Int64 {
    guard node.mapping == nil else {
      for (key, _) in try pairs(node, "autostop") where key != "idle_minutes" { ignored.insert("autostop.\(key)") }
      return try idle(node["idle_minutes"] ?? "true")
    }
    return try value(node, "autostop", allowed: "true, false, minutes, or a span such as 2h") {
      ["true": 300_000, "false": Int64.max, "0": 0][$0.lowercased()] ?? DurationText.parse($0)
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
