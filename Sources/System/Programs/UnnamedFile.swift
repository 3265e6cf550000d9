import CLinux
import Foundation
import SystemPackage

/// A file without a name, which is gone when nobody has it open. A program's output goes there and not into a pipe, since
/// what the program leaves running would keep the pipe open.
final class UnnamedFile {
  let descriptor: Int32

  /// A file with `bytes` in it, read from its beginning; nil, with `errno`, when there is no place for it.
  init?(_ bytes: [UInt8] = []) {
    var descriptor = linux_open_unnamed("/tmp")
    if descriptor < 0 { descriptor = linux_open_unnamed("/dev/shm") }
    guard descriptor >= 0 else { return nil }
    self.descriptor = descriptor
    guard (try? FileDescriptor(rawValue: descriptor).writeAll(bytes)) != nil else { return nil }
    lseek(descriptor, 0, SEEK_SET)
  }

  deinit { close(descriptor) }

  /// Its length in bytes.
  var size: Int {
    Int((try? FileDescriptor(rawValue: descriptor).stat().size) ?? 0)
  }

  /// Its last bytes, at most `maximumCount` of them.
  func suffix(_ maximumCount: Int) -> [UInt8] {
    let end = size
    var offset = max(0, end - maximumCount)
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 65_536)
    while offset < end {
      let count = pread(descriptor, &buffer, min(buffer.count, end - offset), off_t(offset))
      guard count > 0 else { break }
      bytes += buffer.prefix(count)
      offset += count
    }
    return bytes
  }
}
