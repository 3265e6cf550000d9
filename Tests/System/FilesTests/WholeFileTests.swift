import Files
import Foundation
import Testing

@Suite("Whole files")
struct WholeFileTests {
  @Test("a pipe is not replaced by a file")
  func pipe() throws {
    let path = NSTemporaryDirectory() + UUID().uuidString
    try #require(mkfifo(path, 0o600) == 0)
    defer { unlink(path) }
    #expect(throws: FileError.special(path: path)) { try WholeFile.replace(path, with: "text") }
    var status = stat()
    #expect(lstat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFIFO)
  }
}
