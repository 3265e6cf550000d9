import Foundation

/// Writes a file in a lease's workspace, syncs it, and reads it past the cache.
enum DiskExercise {
  static let folder: String = "/workspace"
  private static let megabyte: Int = 1_000_000
  private static let trialMegabytes: Int64 = 32

  /// The megabytes that are written or read per second.
  static func measure() throws -> Int64 {
    try SpeedTrial.rate(of: 2 * trialMegabytes * Int64(megabyte)) { try run(megabytes: trialMegabytes) }
  }

  static func run(megabytes: Int64) throws {
    var path = Array("\(folder)/.p2pnode-speed-XXXXXX".utf8CString)
    let descriptor = mkstemp(&path)
    guard descriptor >= 0 else { throw StorageError(errno: errno, folder) }
    unlink(path)
    let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)

    // A file system could compress anything else.
    let block = try FileHandle(forReadingFrom: URL(fileURLWithPath: "/dev/urandom")).read(upToCount: megabyte) ?? Data()
    for _ in stride(from: 0, to: megabytes, by: 1) { try file.write(contentsOf: block) }
    try file.synchronize()
    posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED)
    try file.seek(toOffset: 0)
    while try file.read(upToCount: megabyte)?.isEmpty == false {}
  }
}
