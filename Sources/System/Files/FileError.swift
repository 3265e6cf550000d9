import Glibc
import SystemPackage

/// Why a file could not be read or written.
package enum FileError: Error, Equatable, CustomStringConvertible {
  /// A system call failed, which says nothing about the file's contents.
  case unreadable(path: String, errno: Int32)
  case unwritable(path: String, errno: Int32)
  /// The path names a device, a pipe or a socket.
  case special(path: String)
  case tooLong(path: String, limit: Int)
  case damaged(path: String, why: String, advice: String?)
  /// A later release wrote the file.
  case newer(path: String, version: Int, supported: Int)

  package var description: String {
    switch self {
    case .unreadable(let path, let number): "could not read \(path): \(Errno(rawValue: number))"
    case .unwritable(let path, let number): "cannot write \(path): \(Errno(rawValue: number))"
    case .special(let path): "cannot write \(path): it is a device, a pipe or a socket"
    case .tooLong(let path, let limit): "\(path) is too large: the limit is \(limit) bytes"
    case .damaged(let path, let why, nil): "\(path) is damaged: \(why)"
    case .damaged(let path, let why, let advice?): "\(path) is damaged: \(why). \(advice)"
    case .newer(let path, let version, let supported):
      "\(path) has format version \(version), but this p2pnode only reads up to version \(supported)"
    }
  }
}
