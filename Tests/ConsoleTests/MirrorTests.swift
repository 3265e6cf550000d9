import Foundation
import Programs
import Testing
import Workspaces

@Suite("Saving and restoring a workspace")
struct MirrorTests {
  private let folder: TemporaryDirectory
  private let mirror: Mirror

  init() throws {
    folder = try TemporaryDirectory()
    mirror = Mirror(files: folder.path + "/saved/files", records: folder.path + "/saved")
  }

  /// A machine that is a folder on this computer.
  private func machine(_ name: String) -> RemoteFolder {
    RemoteFolder(
      shell: #"sh -c 'shift; exec sh -c "$*"' ssh"#, host: name, rsync: "rsync", path: "\(folder.path)/\(name)",
      marker: "\(folder.path)/\(name).marker")
  }

  @discardableResult
  private func shell(_ line: String) async throws -> String {
    let output = try await BackgroundProgram.run(["sh", "-ec", "cd \(folder.path); \(line)"])
    return String(decoding: output, as: UTF8.self)
  }

  private func restore(to name: String) async throws {
    try await mirror.restore(to: machine(name), .overwriting, log: folder.path + "/log")
  }

  private func save(from name: String) async throws {
    try await mirror.save(from: machine(name), log: folder.path + "/log")
  }

  @Test("links, modes and deletions reach the next machine")
  func roundTrip() async throws {
    try await restore(to: "first")
    try await shell(
      "cd first; echo old > gone; echo x > run; chmod 750 run; ln run hard; ln -s /usr/bin/python3 python")
    try await save(from: "first")
    try await shell("rm first/gone")
    try await save(from: "first")
    try await restore(to: "second")
    let found = try await shell("cd second; ls; readlink python; stat -c '%a %h' run")
    #expect(found.split(separator: "\n") == ["hard", "python", "run", "/usr/bin/python3", "750 2"])
  }

  @Test("a sparse file takes no space for its holes")
  func sparse() async throws {
    try await restore(to: "first")
    try await shell("truncate -s 50M first/disk")
    try await save(from: "first")
    #expect(try #require(try mirror.record().bytes) < 1_000_000)
    #expect(try await shell("stat -c %s saved/files/disk") == "52428800\n")
  }

  @Test("a machine that has lost its files saves nothing, and one that has deleted them leaves the history")
  func emptied() async throws {
    try await restore(to: "first")
    try await shell("echo results > first/thesis")
    try await save(from: "first")
    try await restore(to: "second")
    try await shell("rm second/thesis second.marker")
    await #expect(throws: MirrorError.emptied) { try await save(from: "second") }
    #expect(try await shell("cat saved/files/thesis").hasPrefix("results"))

    try await shell("touch second.marker")
    for round in 1...5 {
      try await shell("echo garbage \(round) > second/thesis")
      try await save(from: "second")
    }
    #expect(try await shell("cat saved/history/*/thesis").contains("results"))
  }

  @Test("a machine's links and setuid bits have no effect on this computer")
  func hostile() async throws {
    try await restore(to: "first")
    try await shell("mkdir outside; ln -s $PWD/outside first/door; touch first/tool; chmod 4755 first/tool")
    try await save(from: "first")
    #expect(try await shell("test ! -e saved/files/door; stat -c %a saved/files/tool").hasPrefix("755"))
    try await shell("rm first/door; mkdir first/door; touch first/door/planted")
    try await save(from: "first")
    #expect(try await shell("test -f saved/files/door/planted; ls outside").isEmpty)
  }

  @Test("machines that use a mirror at the same time keep each other's files")
  func twoWriters() async throws {
    for name in ["first", "second"] { try await restore(to: name) }
    try await shell("touch first/one second/two")
    for name in ["second", "first", "second"] { try await save(from: name) }
    #expect(try await shell("ls saved/files").split(separator: "\n") == ["one", "two"])
  }

  @Test("the history has the last three hours, and each starting point of the last week")
  func history() {
    let hour: Int64 = 3_600_000
    let now = 1000 * hour
    let saves = (0..<8).map { Generation(replacedMs: now - 1 - $0 * hour / 2, isPinned: false) }
    let starts = [1, 2, 3, 4, 200].map { Generation(replacedMs: now - $0 * hour, isPinned: true) }
    let expired = Set(Generation.expired(among: saves + starts, nowMs: now))
    #expect(expired == [saves[1], saves[3], saves[5], saves[6], saves[7], starts[4]])
  }
}
