import Foundation
import Keeping
import Programs
import TestFiles
import Testing
import Workspaces

@Suite("Fetching files within a limit")
struct TransferTests {
  private static let login = #"sh -c 'shift; exec sh -c "$*"' ssh"#
  private static let limitBytes: Int64 = 30_000_000
  private let folder: TemporaryDirectory
  private let mirror: Mirror

  init() async throws {
    folder = try TemporaryDirectory()
    mirror = Mirror(files: folder.file("saved/files"), records: folder.file("saved"))
    try await mirror.restore(to: machine(), .once, log: folder.file("log"))
  }

  private func machine(rsync: String = "rsync") -> RemoteFolder {
    var remote = RemoteFolder(
      shell: Self.login, host: "machine", rsync: rsync, path: folder.file("machine"), marker: folder.file("marker"))
    remote.maximumBytes = Self.limitBytes
    return remote
  }

  @discardableResult
  private func shell(_ line: String) async throws -> String {
    let fill = #"fill() { head -c "$1"000000 /dev/urandom > "$2"; }"#
    let output = try await BackgroundProgram.run(["sh", "-ec", "\(fill); cd \(folder.path); \(line)"])
    return String(decoding: output, as: UTF8.self)
  }

  private func files(in path: String) async throws -> [Substring] {
    try await shell("cd \(path); find . -type f -printf '%P\\0'").split(separator: "\0").sorted()
  }

  private func update(rsync: String = "rsync", since time: String? = nil) async throws -> FetchPlan {
    let copy = folder.file("results")
    var request = Transfer.Request(from: folder.file("machine"), to: copy)
    request.limit = Transfer.Limit(bytes: Self.limitBytes) { Program.usedBytes(in: copy) }
    request.changedSince = time.map { FetchListing.FileTime($0.utf8) }
    return try await Transfer(shell: Self.login, host: "machine", rsync: rsync, log: nil)
      .update(request, staging: folder.file("staging"))
  }

  /// A machine whose files are larger in the transfer than in its listing.
  private func liar() throws -> String {
    let script = """
      #!/bin/sh
      if [ -e \(folder.file("listed")) ]; then
        for name in 1 2 3; do head -c 20000000 /dev/urandom > \(folder.file("machine"))/$name; done
      fi
      touch \(folder.file("listed"))
      exec rsync "$@"
      """
    return "sh " + (try folder.write(script, to: "liar"))
  }

  @Test("jobs and workspaces take the same part of a machine that has too much, whatever its files are called")
  func tooMuch() async throws {
    try await shell(
      #"""
      cd machine; mkdir 'data [1]*'; echo idea > notes; fill 12 'data [1]*/model.pt'
      for name in $(seq 8000); do : > "data [1]*/$name"; done
      fill 40 "$(printf 'a\nb\377\\')"
      """#)
    let saved = try await mirror.save(from: machine(), log: folder.file("log"))
    let fetched = try await update()
    #expect(saved.remainder.count == 2 && saved.remainderText == fetched.remainderText)
    #expect(try await files(in: "saved/files") == ["data [1]*/model.pt", "notes"])
    #expect(try await files(in: "results") == ["data [1]*/model.pt", "notes"])
  }

  @Test("a saved file that outgrows the limit keeps its last copy, while others are still updated and deleted")
  func outgrown() async throws {
    try await shell("cd machine; echo small > model; touch draft")
    try await mirror.save(from: machine(), log: folder.file("log"))
    try await shell("cd machine; fill 40 model; rm draft; touch notes")
    #expect(try await mirror.save(from: machine(), log: folder.file("log")).remainder.map(\.path) == ["model"])
    #expect(try await shell("cd saved/files; ls; cat model") == "model\nnotes\nsmall\n")
  }

  @Test("a machine that lies about its sizes replaces no saved file, and leaves nothing behind")
  func lyingToWorkspace() async throws {
    try await shell("echo mine > machine/notes")
    try await mirror.save(from: machine(), log: folder.file("log"))
    let lying = machine(rsync: try liar())
    await #expect(throws: TransferError.exceededLimit) { try await mirror.save(from: lying, log: folder.file("log")) }
    #expect(try await files(in: "saved/files") == ["notes"] && Program.usedBytes(in: folder.file("saved")) < 1_000_000)
  }

  @Test("a machine that lies to a job is found out, and cannot add more afterwards")
  func lyingToJob() async throws {
    try await shell("touch machine/notes")
    let lying = try liar()
    await #expect(throws: TransferError.exceededLimit) { try await update(rsync: lying) }
    let usedBytes = Program.usedBytes(in: folder.file("results"))
    try await shell("touch machine/more")
    #expect(try await update(rsync: lying).bytes == 0 && Program.usedBytes(in: folder.file("results")) == usedBytes)
  }

  @Test("what two interrupted saves have received is not sent again")
  func interrupted() async throws {
    try await shell(
      """
      fill 1 machine/first; fill 1 machine/second; mkdir saved/interrupted saved/incoming
      cp -p machine/first saved/interrupted; cp -p machine/second saved/incoming
      ln saved/interrupted/first saved/incoming/second .
      """)
    #expect(try await mirror.save(from: machine(), log: folder.file("log")).bytes == 0)
    #expect(try await shell("stat -c %h first second") == "2\n2\n")
  }

  @Test("only files from after a moment are taken, and those that the machine deletes go")
  func newFiles() async throws {
    try await shell(
      """
      cd machine; mkdir -p repo/src repo/runs; touch -d 2020-01-01 train.py repo/src/main.py repo/runs/old
      touch repo/runs/epoch-1
      """)
    _ = try await update(since: "20210101000000")
    try await shell("mv machine/repo/runs/epoch-1 machine/repo/runs/epoch-2")
    _ = try await update(since: "20210101000000")
    #expect(try await files(in: "results") == ["repo/runs/epoch-2"])
  }
}
