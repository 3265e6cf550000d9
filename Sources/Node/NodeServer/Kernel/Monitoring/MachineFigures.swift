import Files
import Foundation
import NodeAPI
import NodeFiles
import NodeMetrics
import SystemPackage

/// The operating system's figures of the process and of the disk that holds its data.
struct MachineFigures: Sendable {
  let directory: String

  /// The sizes of the store and of its disk.
  var disk: DiskDocument {
    let store = DataDirectory(path: directory).storeFile
    let bytes = [store, store + "-wal", store + "-shm"].reduce(Int64(0)) { $0 + (Stat(of: $1)?.size ?? 0) }
    var system = statvfs()
    let isKnown = statvfs(directory, &system) == 0
    return DiskDocument(
      storeBytes: bytes, freeBytes: isKnown ? Int64(clamping: UInt64(system.f_bavail) * UInt64(system.f_frsize)) : 0)
  }

  /// Resident memory; 0 when it cannot be read.
  var residentBytes: Int64 {
    let pages = Self.words("/proc/self/statm").dropFirst().first.flatMap { Int64($0) } ?? 0
    return pages * Int64(sysconf(Int32(_SC_PAGESIZE)))
  }

  /// The metrics of the process and of the disk.
  var samples: [MetricSample] {
    let disk = disk
    var samples = [
      MetricSample("p2pnode_store_bytes", disk.storeBytes), MetricSample("p2pnode_disk_free_bytes", disk.freeBytes),
      MetricSample("process_resident_memory_bytes", residentBytes),
      MetricSample("process_cpu_seconds_total", nanoseconds: SystemClock.nanoseconds(of: CLOCK_PROCESS_CPUTIME_ID)),
      MetricSample("process_start_time_seconds", nanoseconds: Self.startNanoseconds),
    ]
    if let open = try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").count {
      samples.append(MetricSample("process_open_fds", open))
    }
    var limit = rlimit()
    if getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 {
      samples.append(MetricSample("process_max_fds", limit.rlim_cur))
    }
    return samples
  }

  /// When the process started, since the Unix epoch. Field 22 of `/proc/self/stat` counts from the machine's start.
  private static let startNanoseconds: Int64 = {
    let fields = words("/proc/self/stat", behind: ")")
    let ticks = fields.dropFirst(19).first.flatMap { Int64($0) } ?? 0
    let sinceStart = ticks * (1_000_000_000 / Int64(max(1, sysconf(Int32(_SC_CLK_TCK)))))
    let booted = SystemClock.nanoseconds(of: CLOCK_REALTIME) - SystemClock.nanoseconds(of: CLOCK_BOOTTIME)
    return booted + sinceStart
  }()

  /// The words of a file in `/proc` after the last `mark`.
  private static func words(_ path: String, behind mark: Character? = nil) -> [Substring] {
    guard let data = FileManager.default.contents(atPath: path) else { return [] }
    let text = String(decoding: data, as: UTF8.self)
    let start = mark.flatMap { text.lastIndex(of: $0) }.map { text.index(after: $0) } ?? text.startIndex
    return text[start...].split(whereSeparator: \.isWhitespace)
  }
}
