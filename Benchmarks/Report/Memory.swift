import CMalloc
import Foundation

/// The memory of processes.
enum Memory {
  /// This process's resident bytes, after the allocator has returned freed memory to the system. Reserved address space
  /// does not count, whole pages do.
  static var residentBytes: Int {
    malloc_trim(0)
    guard let bytes = try? residentBytes(of: "self"), bytes > 0 else {
      preconditionFailure("/proc/self/statm cannot be read")
    }
    return bytes
  }

  /// The bytes of a process that are resident, by its name in `/proc`; 0 when it has ended.
  ///
  /// - Throws: when there is no such process.
  static func residentBytes(of process: String) throws -> Int {
    let words = try String(contentsOfFile: "/proc/\(process)/statm", encoding: .utf8).split(separator: " ")
    return (words.count > 1 ? Int(words[1]) ?? 0 : 0) * sysconf(Int32(_SC_PAGESIZE))
  }

  /// The most bytes of a process that have been resident at once.
  static func peakResidentBytes(of process: String) throws -> Int { try bytes("VmHWM", of: process) }

  /// The resident bytes of a process that no file backs. They leave out its code, which a debug build has more of.
  static func anonymousBytes(of process: String) throws -> Int { try bytes("RssAnon", of: process) }

  private static func bytes(_ field: String, of process: String) throws -> Int {
    let status = try String(contentsOfFile: "/proc/\(process)/status", encoding: .utf8)
    let line = status.split(separator: "\n").first { $0.hasPrefix(field + ":") }
    let kibibytes = line.flatMap { Int(String($0.filter(\.isNumber))) }
    return (kibibytes ?? 0) * 1024
  }
}
