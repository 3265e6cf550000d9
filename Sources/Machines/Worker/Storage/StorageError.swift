import Glibc
import SystemPackage

/// Why something on the machine could not be read, written, mounted or started.
struct StorageError: Error, CustomStringConvertible {
  var description: String

  init(_ description: String) { self.description = description }
  init(errno: Int32, _ what: String) { description = "\(what): \(Errno(rawValue: errno))" }
}
