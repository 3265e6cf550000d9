import Foundation

extension FileHandle {
  /// Adds bytes to the end of a file that exists.
  static func append(_ bytes: some Sequence<UInt8>, toFile path: String) throws {
    let file = try FileHandle(forWritingTo: URL(fileURLWithPath: path))
    defer { try? file.close() }
    try file.seekToEnd()
    try file.write(contentsOf: Data(bytes))
  }
}
