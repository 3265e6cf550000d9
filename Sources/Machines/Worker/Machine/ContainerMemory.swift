import Files
import Foundation

/// What a container's control group says about its memory.
struct ContainerMemory: Equatable {
  var limitBytes: Int64
  /// What is in use, including the page cache.
  var usedBytes: Int64
  /// The part of that which the kernel can drop.
  var cachedBytes: Int64
  var outOfMemoryKills: Int64

  var programBytes: Int64 { max(0, usedBytes - cachedBytes) }

  /// The machine's `/proc/meminfo` with the container's own figures, for programs such as `free` that read no control
  /// groups. Its length does not depend on the figures, so it can be overwritten while it is being read.
  func memoryInfo(basedOn machine: String) -> String {
    let free = max(0, limitBytes - usedBytes)
    let own: [Substring: Int64] = [
      "MemTotal": limitBytes, "MemFree": free, "MemAvailable": min(limitBytes, free + cachedBytes),
      "Cached": cachedBytes, "Buffers": 0, "SReclaimable": 0, "Shmem": 0, "SwapCached": 0, "SwapTotal": 0,
      "SwapFree": 0,
    ]
    let lines = machine.split(separator: "\n").map { line in
      let words = line.split(whereSeparator: { $0 == ":" || $0 == " " })
      guard words.count >= 2 else { return "" }
      let figure = own[words[0]].map { "\($0 >> 10)" } ?? String(words[1])
      let padding = String(repeating: " ", count: max(1, 32 - words[0].count - figure.count))
      return "\(words[0]):\(padding)\(figure)\(words.count > 2 ? " kB" : "")\n"
    }
    return lines.joined()
  }
}

extension ContainerMemory {
  /// The memory of a process's control group; nil when it has no limit or cannot be read.
  init?(of process: pid_t) {
    let groups = WholeFile.kernelText("/proc/\(process)/cgroup") ?? ""
    let folder: String
    let names: (limit: String, used: String, events: String)
    if let match = groups.firstMatch(of: /:memory:(.*)/) {
      folder = "/sys/fs/cgroup/memory\(match.1)"
      names = ("limit_in_bytes", "usage_in_bytes", "oom_control")
    } else if let match = groups.firstMatch(of: /0::(.*)/) {
      folder = "/sys/fs/cgroup\(match.1)"
      names = ("max", "current", "events")
    } else {
      return nil
    }
    func text(_ name: String) -> String { WholeFile.kernelText("\(folder)/memory.\(name)") ?? "" }
    func figure(_ key: String, in text: String) -> Int64 {
      let line = text.split(separator: "\n").first { $0.hasPrefix(key + " ") }
      return line.flatMap { Int64($0.dropFirst(key.count + 1)) } ?? 0
    }
    guard let limit = Int64(text(names.limit)), let used = Int64(text(names.used)) else { return nil }
    let statistics = text("stat")
    self.init(
      limitBytes: limit, usedBytes: used,
      cachedBytes: figure("active_file", in: statistics) + figure("inactive_file", in: statistics),
      outOfMemoryKills: figure("oom_kill", in: text(names.events)))
  }
}
