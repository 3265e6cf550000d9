import CLinux
import Foundation

/// A file without a name, which is gone when nobody has it open. A program's output goes there and not into a pipe, since
/// what the program leaves running would keep the pipe open.
final class UnnamedFile {
  let descriptor: Int32

  /// A file with `text` in it, read from its beginning; nil, with `errno`, when there is no place for it.
  init?(_ text: String = "") {
    var descriptor = linux_open_unnamed("/tmp")
    if descriptor < 0 { descriptor = linux_open_unnamed("/dev/shm") }
    guard descriptor >= 0 else { return nil }
    self.descriptor = descriptor
    var rest = Array(text.utf8)[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { write(descriptor, $0.baseAddress, $0.count) }
      guard count > 0 else { return nil }
      rest = rest.dropFirst(count)
    }
    lseek(descriptor, 0, SEEK_SET)
  }

  deinit { close(descriptor) }

  /// Enough for the capacity check of 255 GPUs.
  private static let maximumBytes = 256 << 20

  /// Whether more was written than anybody reads.
  var isTooLong: Bool { lseek(descriptor, 0, SEEK_CUR) > Self.maximumBytes }

  /// What is in it.
  var bytes: [UInt8] {
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 65_536)
    while bytes.count < Self.maximumBytes {
      let count = pread(descriptor, &buffer, buffer.count, off_t(bytes.count))
      guard count > 0 else { break }
      bytes += buffer.prefix(count)
    }
    return bytes
  }
}
