import Foundation

/// Reads and writes whole files, and tells a missing file from one that cannot be read.
enum DurableFile {
  /// The file's bytes; nil only when it does not exist.
  static func read(_ path: String) throws(StorageError) -> [UInt8]? {
    let file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else {
      if errno == ENOENT { return nil }
      throw StorageError(errno: errno, path)
    }
    defer { close(file) }
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 65_536)
    while true {
      let count = Glibc.read(file, &buffer, buffer.count)
      guard count >= 0 else { throw StorageError(errno: errno, path) }
      if count == 0 { return bytes }
      bytes += buffer[..<count]
    }
  }

  /// The trimmed text of a file that the kernel may or may not offer, such as one in `/sys`.
  static func kernelText(_ path: String) -> String? {
    guard let bytes = try? read(path) else { return nil }
    return String(decoding: bytes, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
  }

  /// The names in a folder, sorted; empty when it does not exist.
  static func names(in folder: String) throws(StorageError) -> [String] {
    guard access(folder, F_OK) == 0 || errno != ENOENT else { return [] }
    do {
      return try FileManager.default.contentsOfDirectory(atPath: folder).sorted()
    } catch {
      throw StorageError("\(folder): \(error.localizedDescription)")
    }
  }

  /// Replaces a file, so that a crash leaves either the old or the new one.
  static func replace(_ path: String, with bytes: [UInt8], mode: mode_t = 0o600) throws(StorageError) {
    let unfinished = path + ".new"
    let file = open(unfinished, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, mode)
    guard file >= 0 else { throw StorageError(errno: errno, path) }
    defer { close(file) }
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { write(file, $0.baseAddress, $0.count) }
      guard count > 0 else { throw StorageError(errno: errno, path) }
      rest = rest.dropFirst(count)
    }
    // The process's umask must not narrow the mode.
    fchmod(file, mode)
    guard fsync(file) == 0, rename(unfinished, path) == 0 else { throw StorageError(errno: errno, path) }
    syncFolder(of: path)
  }

  /// Removes a file, if it exists.
  static func remove(_ path: String) throws(StorageError) {
    guard unlink(path) == 0 else {
      if errno == ENOENT { return }
      throw StorageError(errno: errno, path)
    }
    syncFolder(of: path)
  }

  /// Makes a folder that only root can look into, unless it exists.
  static func makeFolder(_ path: String) throws(StorageError) {
    do {
      try FileManager.default.createDirectory(
        atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    } catch {
      throw StorageError("\(path): \(error.localizedDescription)")
    }
  }

  private static func syncFolder(of path: String) {
    let folder = open(URL(fileURLWithPath: path).deletingLastPathComponent().path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard folder >= 0 else { return }
    fsync(folder)
    close(folder)
  }
}
