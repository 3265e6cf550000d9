import NodeFiles
import Testing

@Suite("The disk under a data directory")
struct FileSystemWarningTests {
  private let directory = DataDirectory(path: "/home/a/.p2pnode")
  private let mounts = """
    25 1 259:2 / / rw,relatime shared:1 - ext4 /dev/nvme0n1p2 rw
    61 25 0:300 / /home rw,relatime shared:30 master:2 - nfs4 files:/home rw,vers=4.2
    """

  @Test("a network file system gets a warning, and a local or unknown one none")
  func warning() {
    #expect(directory.fileSystemWarning(device: 0x10002C, mounts: mounts)?.contains("file system (nfs4)") == true)
    #expect(directory.fileSystemWarning(device: 0x10302, mounts: mounts) == nil)
    #expect(directory.fileSystemWarning(device: 7, mounts: mounts) == nil)
  }
}
