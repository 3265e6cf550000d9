import Glibc

/// A system call that failed.
struct SystemError: Error, CustomStringConvertible {
  let description: String

  init(_ call: String, _ number: Int32) { description = "\(call): \(String(cString: strerror(number)))" }
}
