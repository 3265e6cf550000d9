import Files
import Foundation
import WorkerProtocol

/// The processors, memory and disk that a program in a container has. It asks only the kernel, so it needs no tool of the
/// image's.
struct InsideLimits {
  /// Reads a file of the kernel; nil when there is none.
  var text: (String) -> String? = { WholeFile.kernelText($0) }

  /// What this process sees now.
  static func read() -> ResourcesDocument {
    let limits = InsideLimits()
    // The size and not the free space: the renter's own files may have filled the disk.
    let disk = try? DiskSpace(at: "/workspace")
    return ResourcesDocument(milliCpus: limits.milliCPUs, memoryBytes: limits.memoryBytes, diskBytes: disk?.totalBytes)
  }

  /// The lower of the number of allowed processors and the control group's quota.
  var milliCPUs: Int64? {
    let list = text("/proc/self/status")?.firstMatch(of: /Cpus_allowed_list:\s*(\S+)/).map { String($0.1) }
    // gVisor does not always have that line.
    let cpus = CPUList.numbers(in: list ?? text("/sys/devices/system/cpu/online") ?? "")
    let allowed = cpus.isEmpty ? nil : Int64(cpus.count) * 1000
    return [allowed, quota].compactMap { $0 }.min()
  }

  /// The lower of the control group's limit and the kernel's total. A sandbox shows its limit only as the total.
  var memoryBytes: Int64? {
    let limits = ["/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"].map(number)
    let totalKiB = text("/proc/meminfo")?.firstMatch(of: /MemTotal:\s*([0-9]{1,15}) kB/).flatMap { Int64($0.1) }
    return (limits + [totalKiB.map { $0 << 10 }]).compactMap { $0 }.min()
  }

  /// In thousandths of a processor; nil without a limit, which version 2 writes as `max` and version 1 as -1.
  private var quota: Int64? {
    let unified = text("/sys/fs/cgroup/cpu.max")?.split(separator: " ").map { Int64($0) }
    let figures = unified ?? ["quota", "period"].map { number(in: "/sys/fs/cgroup/cpu/cpu.cfs_\($0)_us") }
    guard figures.count == 2, let quota = figures[0], let period = figures[1], quota > 0, period > 0 else { return nil }
    return Int64(clamping: Int128(quota) * 1000 / Int128(period))
  }

  private func number(in path: String) -> Int64? { text(path).flatMap { Int64($0) } }
}
