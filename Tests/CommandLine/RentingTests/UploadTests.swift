import Foundation
import Programs
import TestFiles
import Testing

@testable import CommandSupport
@testable import P2PNode
@testable import Renting

@Suite("An archive from another computer")
struct UploadTests {
  private let directory: TemporaryDirectory
  private var archive: String { directory.path + "/upload.tar" }

  init() throws { directory = try TemporaryDirectory() }

  /// Runs commands beside the folder `0`, which has a file of five bytes.
  private func make(_ script: String) throws {
    try Program.run("sh", ["-ec", "cd \"$0\"; mkdir 0; echo data > '0/a b'; \(script)", directory.path])
  }

  @Test("files and folders are unpacked, so that the node can remove them and nobody can run them as its user")
  func plain() throws {
    try make("chmod 4755 '0/a b'; tar -cf upload.tar --mode=u-w 0")
    #expect(try Upload.unpackedBytes(of: archive) == 2 * 4096 + 5)
    try Upload.unpack(archive, into: directory.path + "/files")
    #expect(try LocalFiles(uploaded: directory.path + "/files/0").names == ["a b"])
    let mode = try Program.run("stat", ["--format=%A", directory.path + "/files/0/a b"])
    #expect(mode.hasPrefix("-rwx"))
  }

  @Test(
    "anything else is refused before it is unpacked",
    arguments: ["ln -s /etc/passwd 0/x", "ln '0/a b' 0/x", "mkfifo 0/x", "ln -s / '0/x\n-rw-r--r-- 0 1 2 3 y'"])
  func special(_ command: String) throws {
    try make("\(command); tar -cf upload.tar 0")
    #expect(throws: CommandFailure.self) { try Upload.unpackedBytes(of: archive) }
  }

  @Test("a name cannot lead out of the folder")
  func escaping() throws {
    try make("tar -cPf upload.tar --transform 's,^0/a b,../escaped,' 0")
    #expect(throws: CommandFailure.self) { try Upload.unpack(archive, into: directory.path + "/files") }
    #expect(LocalFiles.status(directory.path + "/escaped") == nil)
  }

  @Test("a small archive counts with the size that it unpacks to")
  func sparse() throws {
    try make("truncate -s 1T 0/large; tar --sparse -czf upload.tar 0")
    #expect(try Upload.unpackedBytes(of: archive) > 1 << 40)
  }
}
