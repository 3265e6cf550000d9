import Foundation
import Market
import Programs
import TestFiles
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
    var remote = RemoteFolder(
      shell: #"sh -c 'shift; exec sh -c "$*"' ssh"#, host: name, rsync: "rsync", path: "\(folder.path)/\(name)",
      marker: "\(folder.path)/\(name).marker")
    remote.spareMarker = "\(folder.path)/\(name).spare"
    remote.excluded = ["/.p2pnode-*"]
    remote.snapshotsDatabases = true
    return remote
  }

  @discardableResult
  private func shell(_ line: String) async throws -> String {
    let output = try await BackgroundProgram.run(["sh", "-ec", "cd \(folder.path); \(line)"])
    return String(decoding: output, as: UTF8.self)
  }

  private func restore(to name: String) async throws {
    try await mirror.restore(to: machine(name), .once, log: folder.path + "/log")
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

  @Test("secrets are saved, reach no later machine unless that is asked for, and outlive that machine's saves")
  func secrets() async throws {
    try await restore(to: "first")
    try await shell("cd first; mkdir 'a [1]'; echo old | tee .netrc 'a [1]/.env' > notes")
    try await save(from: "first")
    var remote = machine("second")
    remote.withholdsSecrets = true
    try await mirror.restore(to: remote, .once, log: folder.path + "/log")
    #expect(try await shell("cd second; find . -type f") == "./notes\n")
    #expect(try mirror.record().secrets == [".netrc", "a [1]/.env"])

    try await shell("echo new > second/.netrc")
    for _ in 0..<2 { try await save(from: "second") }
    try await restore(to: "third")
    #expect(try await shell("cd third; cat .netrc 'a [1]/.env'") == "new\nold\n")
  }

  @Test("downloads that an earlier version has saved are restored, and then stay in the history for good")
  func formerlySaved() async throws {
    try await restore(to: "first")
    try await shell("mkdir first/hub; echo weights > first/hub/model")
    try await save(from: "first")
    var remote = machine("second")
    remote.unsaved = ["/hub"]
    try await mirror.restore(to: remote, .once, log: folder.path + "/log")
    for round in 1...3 {
      try await shell("echo \(round) > second/notes")
      try await mirror.save(from: remote, log: folder.path + "/log")
    }
    let found = try await shell("ls saved/files; cat second/hub/model saved/history/*-whole/hub/model")
    #expect(found == "notes\nweights\nweights\n")
    let whole = Generation(replacedMs: 0, isPinned: false, isPermanent: true)
    let later = (1...9).map { Generation(replacedMs: .zero + .day * $0, isPinned: true) }
    #expect(!Generation.expired(among: [whole] + later, nowMs: .zero + .day * 400).contains(whole))
  }

  @Test("a kept disk loses what was deleted elsewhere, and keeps what was never saved")
  func keptDisk() async throws {
    var first = machine("first")
    first.unsaved = ["/cache/model"]
    try await restore(to: "first")
    try await shell("cd first; mkdir cache old; touch cache/model cache/index 'old/a b' notes")
    try await mirror.save(from: first, log: folder.path + "/log")
    #expect(!mirror.hasLastSave(ofMachine: "first"))
    try await mirror.noteLastSave(ofMachine: "first")
    try await restore(to: "second")
    try await shell("rm -r second/cache second/old")
    try await save(from: "second")

    #expect(mirror.hasLastSave(ofMachine: "first"))
    try await mirror.removeDeletedFiles(from: first, sinceMachine: "first")
    #expect(try await shell("cd first; find . -mindepth 1 | sort") == "./cache\n./cache/model\n./notes\n")

    try await shell("rm -r saved/files")
    #expect(!mirror.hasLastSave(ofMachine: "first"), "the kept disk now has the only copy")
    try await restore(to: "third")
    #expect(!mirror.hasLastSave(ofMachine: "first"))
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
    try await shell("rm second/thesis second.marker second.spare")
    await #expect(throws: TransferError.emptied) { try await save(from: "second") }
    #expect(try await shell("cat saved/files/thesis").hasPrefix("results"))

    try await shell("touch second.marker")
    for round in 1...5 {
      try await shell("echo garbage \(round) > second/thesis")
      try await save(from: "second")
    }
    #expect(try await shell("cat saved/history/*/thesis").contains("results"))
  }

  @Test("a repeated restore keeps new work, and one marker is enough for a save")
  func markers() async throws {
    try await shell("mkdir -p saved/files; echo 1000 > saved/files/epoch; touch saved/files/deleted")
    try await restore(to: "first")
    try await shell("echo 1001 > first/epoch; rm first/deleted first.marker")
    try await restore(to: "first")
    try await save(from: "first")
    #expect(try await shell("test -e first.marker; cd saved/files; ls; cat epoch") == "epoch\n1001\n")
  }

  @Test("a machine without markers loses no file, even one that looks older, and deletes none")
  func unmarked() async throws {
    try await shell("mkdir -p saved/files; echo saved > saved/files/both; touch saved/files/kept")
    try await restore(to: "first")
    try await shell("rm first.* first/kept; echo uploaded > first/both; touch -d yesterday first/both")
    try await mirror.save(from: machine("first"), requiresMarker: false, log: folder.path + "/log")
    #expect(
      try await shell("ls saved/files; cat saved/files/both saved/history/*-kept/both")
        == "both\nkept\nuploaded\nsaved\n")

    try await shell("echo older > first/both; touch -d '2 days ago' first/both")
    try await mirror.restore(to: machine("first"), .keepingNewer, log: folder.path + "/log")
    #expect(try await shell("cat first/both first/both.before-restore") == "uploaded\nolder\n")
  }

  @Test("what is edited on this computer while a machine has the files stays in the history")
  func localEdit() async throws {
    try await restore(to: "first")
    try await shell("echo code > first/train.py")
    for _ in 0..<2 { try await save(from: "first") }
    #expect(try mirror.displacedEdits() == nil)
    try await shell("echo written here > saved/files/notes")
    for _ in 0..<3 { try await save(from: "first") }
    #expect(try await shell("cat \(try #require(try mirror.displacedEdits()))/notes") == "written here\n")
  }

  @Test("a database that is in use is saved as one consistent file")
  func database() async throws {
    try await restore(to: "first")
    // The writer is killed, so its rows are only in the write-ahead log.
    let writer = """
      import os, sqlite3
      database = sqlite3.connect("first/runs/study.db", isolation_level=None)
      database.executescript("pragma journal_mode = wal; create table trials(loss); insert into trials values (7)")
      os._exit(0)
      """
    try await shell("mkdir first/runs; python3 -c '\(writer)'; test -s first/runs/study.db-wal")
    try await save(from: "first")
    #expect(try await shell("ls -A first; cd saved/files; find . -type f") == "runs\n./runs/study.db\n")
    let reader =
      #"import sqlite3; print(sqlite3.connect("saved/files/runs/study.db").execute("select * from trials").fetchall())"#
    #expect(try await shell("python3 -c '\(reader)'") == "[(7,)]\n")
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
    let hour: TimeSpan = 3_600_000
    let now = Timestamp.zero + hour * 1000
    let saves = (0..<8).map { Generation(replacedMs: now - (hour / 2 * $0 + 1), isPinned: false) }
    let starts = [1, 2, 3, 4, 200].map { Generation(replacedMs: now - $0 * hour, isPinned: true) }
    let expired = Set(Generation.expired(among: saves + starts, nowMs: now))
    #expect(expired == [saves[1], saves[3], saves[5], saves[6], saves[7], starts[4]])
  }
}
