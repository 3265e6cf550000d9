import Foundation
import SystemPackage

/// Reads and replaces whole files.
package enum WholeFile {
  /// The limit for files that this program or the system wrote. Input from users gets a smaller one.
  package static let defaultLimit = 1 << 30

  // MARK: Reading

  /// The bytes of a file that has at most `limit` of them.
  package static func read(_ path: String, limit: Int = defaultLimit) throws(FileError) -> [UInt8] {
    let file = try FileDescriptor(opening: path)
    defer { file.release() }
    return try read(file, path: path, limit: limit)
  }

  /// Like ``read(_:limit:)``; nil only when the file does not exist.
  package static func readIfPresent(_ path: String, limit: Int = defaultLimit) throws(FileError) -> [UInt8]? {
    do { return try read(path, limit: limit) } catch {
      guard error == .unreadable(path: path, errno: ENOENT) else { throw error }
      return nil
    }
  }

  /// The bytes up to the end of an open file; an error names `path`.
  package static func read(_ file: FileDescriptor, path: String, limit: Int) throws(FileError) -> [UInt8] {
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: min(65_536, limit + 1))
    while bytes.count <= limit {
      let count: Int
      do { count = try buffer.withUnsafeMutableBytes { try file.read(into: $0) } } catch {
        throw .unreadable(path: path, errno: (error as? Errno ?? .ioError).rawValue)
      }
      if count == 0 { return bytes }
      bytes += buffer.prefix(count)
    }
    throw .tooLong(path: path, limit: limit)
  }

  /// The trimmed text of a file that the kernel may or may not offer, such as one in `/sys`.
  package static func kernelText(_ path: String) -> String? {
    guard let bytes = try? read(path) else { return nil }
    return String(decoding: bytes, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
  }

  // MARK: Writing

  /// Creates or replaces a file, so that a crash leaves either the old or the new one. It is private by default.
  package static func replace(_ path: String, with text: String, mode: mode_t = 0o600) throws(FileError) {
    try replace(path, with: Array(text.utf8), mode: mode)
  }

  /// The same for bytes.
  package static func replace(_ path: String, with bytes: [UInt8], mode: mode_t = 0o600) throws(FileError) {
    // Renaming would replace even a device such as /dev/null, for the whole machine.
    let special: [FileType?] = [.characterSpecial, .blockSpecial, .fifo, .socket]
    guard !special.contains(Stat(ofEntry: path)?.type) else { throw .special(path: path) }
    let unfinished = path + ".new"
    unlink(unfinished)
    let file = open(unfinished, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, mode)
    guard file >= 0 else { throw .unwritable(path: path, errno: errno) }
    defer { close(file) }
    // The process's umask must not narrow the mode.
    fchmod(file, mode)
    var failure = write(bytes, to: file)
    if failure == nil, fsync(file) != 0 || rename(unfinished, path) != 0 { failure = errno }
    if let failure {
      unlink(unfinished)
      throw .unwritable(path: path, errno: failure)
    }
    Folder.sync(containing: path)
  }

  /// Adds bytes to the end of a private file, which it creates if necessary.
  ///
  /// - Returns: the file's new length.
  @discardableResult
  package static func append(_ bytes: some Collection<UInt8>, to path: String) throws(FileError) -> Int {
    let file = try FileDescriptor(opening: path, .writeOnly, [.append, .create])
    defer { file.release() }
    if let failure = write(bytes, to: file.rawValue) { throw .unwritable(path: path, errno: failure) }
    return lseek(file.rawValue, 0, SEEK_END)
  }

  /// Writes all of `bytes`, and waits for a non-blocking descriptor.
  ///
  /// - Returns: nil on success, otherwise the `errno`.
  package static func write(_ bytes: some Collection<UInt8>, to descriptor: Int32) -> Int32? {
    var rest = Array(bytes)[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
      if count > 0 {
        rest = rest.dropFirst(count)
      } else if count == 0 {
        return EIO
      } else if errno == EAGAIN {
        var ready = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        poll(&ready, 1, -1)
      } else if errno != EINTR {
        return errno
      }
    }
    return nil
  }

  /// Removes a file, if it exists.
  package static func remove(_ path: String) throws(FileError) {
    guard unlink(path) == 0 else {
      if errno == ENOENT { return }
      throw .unwritable(path: path, errno: errno)
    }
    Folder.sync(containing: path)
  }
}
