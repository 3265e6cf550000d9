import Testing
import WorkerProtocol

@testable import Worker

@Suite("A container's counters")
struct ContainerActivityTests {
  /// Reads a `/proc` with only an ssh server in it.
  private func activity(io: String) throws -> ContainerActivity {
    let proc = try Scratch()
    try proc.write("1 (sshd) S 0 1 1 0 -1 0 0 0 0 0 3 4 0 0 20 0 1", to: "1/stat")
    try proc.write(io, to: "1/io")
    return try withExtendedLifetime(proc) { try ContainerActivity.read(from: proc.path) }
  }

  @Test("Linux's and gVisor's names give the same traffic", arguments: ["rchar", "char"])
  func names(name: String) throws {
    let activity = try activity(io: "\(name): 500\nwchar: 70\nread_bytes: 0\nwrite_bytes: 0\n")
    #expect(activity.sshBytes == 500 && activity.diskBytes == 70 && activity.processorMs == 70)
  }

  @Test("a missing counter is an error, and does not look like rest")
  func missing() {
    #expect(throws: (any Error).self) { try activity(io: "") }
  }
}
