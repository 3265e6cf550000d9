import Files
import Foundation

extension MachineResources {
  /// What the kernel says now.
  static func read() -> MachineResources {
    let status = WholeFile.kernelText("/proc/self/status") ?? ""
    let allowedList = status.firstMatch(of: /Cpus_allowed_list:\s*(\S+)/).map { String($0.1) } ?? ""
    let online = Set(CPUList.numbers(in: WholeFile.kernelText("/sys/devices/system/cpu/online") ?? ""))
    let allowed = CPUList.numbers(in: allowedList).filter(online.contains)
    let numbers = allowed.isEmpty ? Array(0..<ProcessInfo.processInfo.activeProcessorCount) : allowed

    let controllers = WholeFile.kernelText("/sys/fs/cgroup/cgroup.controllers") ?? ""
    let hasCPUSets = controllers.contains("cpuset") || access("/sys/fs/cgroup/cpuset/tasks", F_OK) == 0
    let limits = ["pid_max", "threads-max"].compactMap { WholeFile.kernelText("/proc/sys/kernel/\($0)") }
    return MachineResources(
      cpus: numbers.map(cpu), canPinCPUs: hasCPUSets && !allowed.isEmpty,
      memoryBytes: Int64(clamping: ProcessInfo.processInfo.physicalMemory),
      processes: limits.compactMap { Int64($0) }.min() ?? 32_768)
  }

  private static func cpu(_ number: Int) -> CPU {
    let folder = "/sys/devices/system/cpu/cpu\(number)"
    let names = (try? Folder.names(in: folder)) ?? []
    let node = names.lazy.filter { $0.hasPrefix("node") }.compactMap { Int($0.dropFirst(4)) }.first
    let siblings = CPUList.numbers(in: WholeFile.kernelText(folder + "/topology/thread_siblings_list") ?? "")
    return CPU(number: number, memoryNode: node ?? 0, core: siblings.first ?? number)
  }
}
