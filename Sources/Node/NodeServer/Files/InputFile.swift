import Glibc

/// Reads whole files up to a limit.
package enum InputFile {
  /// The bytes of the file at `path`, at most `limit`.
  package static func read(_ path: String, limit: Int) throws(InputFileError) -> [UInt8] {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw .system(path: path, errno: errno) }
    defer { close(descriptor) }
    return try read(descriptor: descriptor, path: path, limit: limit)
  }

  /// The bytes up to the end of an open file, at most `limit`; an error names `path`.
  package static func read(descriptor: Int32, path: String, limit: Int) throws(InputFileError) -> [UInt8] {
    var bytes: [UInt8] = []
    var isComplete = false
    while !isComplete {
      // One byte more than is allowed, to detect a longer file.
      let room = min(65_536, limit + 1 - bytes.count)
      guard room > 0 else { throw .tooLong(path: path, limit: limit) }
      var failure: Int32?
      let chunk = [UInt8](unsafeUninitializedCapacity: room) { buffer, count in
        let got = Glibc.read(descriptor, buffer.baseAddress, room)
        if got < 0, errno != EINTR { failure = errno }
        isComplete = got == 0
        count = max(0, got)
      }
      if let failure { throw .system(path: path, errno: failure) }
      bytes += chunk
    }
    return bytes
  }
}

/// Why a file was not read.
package enum InputFileError: Error, Equatable, CustomStringConvertible {
  /// A system call failed.
  case system(path: String, errno: Int32)
  /// It is longer than the limit.
  case tooLong(path: String, limit: Int)

  package var description: String {
    switch self {
    case .system(let path, let number): "could not read \(path): \(String(cString: strerror(number)))"
    case .tooLong(let path, let limit): "\(path) is too large: the limit is \(limit) bytes"
    }
  }
}
