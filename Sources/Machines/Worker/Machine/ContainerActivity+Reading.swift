import Files
import Foundation
import Market
import WorkerProtocol

/// Reads a container's activity from inside, which works alike under every engine and in a cluster.
///
/// The kernel adds the counters of a process that has ended to its parent's, so the sums never fall. This program is
/// left out of them, and so are the worker's other visits, whose parents are outside of the container.
extension ContainerActivity {
  /// One process, as `/proc` shows it.
  private struct Process {
    let id: Int
    let parent: Int
    let commandLine: [UInt8]
    let ticks: Int64
    let transfers: [Substring: Int64]

    /// Nil if it has ended.
    init?(_ id: Int, in proc: String) {
      // The name in parentheses may contain anything.
      let status = WholeFile.kernelText("\(proc)/\(id)/stat")?.split(separator: ")").last?.split(separator: " ") ?? []
      guard status.count > 14, let parent = Int(status[1]) else { return nil }
      self.id = id
      self.parent = parent
      commandLine = Array((WholeFile.kernelText("\(proc)/\(id)/cmdline") ?? "").utf8)
      ticks = status[11...14].compactMap { Int64($0) }.reduce(0, &+)
      let lines = (WholeFile.kernelText("\(proc)/\(id)/io") ?? "").split(separator: "\n")
      let pairs = lines.map { $0.split(separator: ": ") }.filter { $0.count == 2 }
      // Until 2026, gVisor wrote `char` for `rchar`.
      transfers = Dictionary(pairs.map { ($0[0] == "char" ? "rchar" : $0[0], Int64($0[1]) ?? 0) }) { first, _ in first }
    }
  }

  /// Linux reports processor time in hundredths of a second on every architecture that we build for.
  private static let millisecondsPerTick: Int64 = 10

  static func read(from proc: String = "/proc") throws -> ContainerActivity {
    let all = try Folder.names(in: proc).compactMap { Int($0) }.compactMap { Process($0, in: proc) }
    let processes = all.filter { $0.id == 1 || $0.parent != 0 }
    // The first process is the ssh server, which forks once for each connection. A login is a child of such a fork.
    guard let server = processes.first(where: { $0.id == 1 }), server.transfers["rchar"] != nil else {
      // Without an answer, the lease counts as busy.
      throw StorageError("the kernel does not count what processes read")
    }
    let connections = processes.filter { $0.parent == 1 && $0.commandLine == server.commandLine }
    let connectionIDs = Set(connections.map(\.id))
    func total(_ key: Substring, of counted: [Process]) -> Int64 {
      counted.compactMap { $0.transfers[key] }.reduce(0, &+)
    }

    var activity = ContainerActivity()
    activity.logins = Int64(processes.count { connectionIDs.contains($0.parent) })
    activity.processorMs = TimeSpan(processes.map(\.ticks).reduce(0, &+) &* millisecondsPerTick)
    activity.diskBytes = total("read_bytes", of: processes) &+ total("write_bytes", of: processes)
    // gVisor leaves those at zero, and counts only what programs write to any descriptor.
    if activity.diskBytes == 0 { activity.diskBytes = total("wchar", of: processes) }
    activity.sshBytes = total("rchar", of: connections + [server])
    activity.networkBytes = networkBytes(in: WholeFile.kernelText("\(proc)/net/dev") ?? "")
    return activity
  }

  /// Programs that only wait often talk to each other over the loopback interface, so that is left out.
  private static func networkBytes(in table: String) -> Int64 {
    var total: Int64 = 0
    for line in table.split(separator: "\n") {
      let fields = line.split { $0 == " " || $0 == ":" }
      guard fields.count > 9, fields[0] != "lo", let received = Int64(fields[1]), let sent = Int64(fields[9]) else {
        continue
      }
      total &+= received &+ sent
    }
    return total
  }
}
