import Foundation
import Keeping
import NodeAPI
import NodeCrypto
import TestFiles
import TestIdentifiers
import Testing

@Suite("What a workspace leaves out")
struct WorkspaceSurveyTests {
  /// Runs the real script on a folder that some commands have filled.
  private func survey(after commands: String) throws -> WorkspaceSurvey {
    let folder = NSTemporaryDirectory() + "survey-\(UUID())"
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let script = WorkspaceSurvey.script(updatingRecords: true).replacing("cd /workspace", with: "cd \(folder)")
    let shell = Process()
    let output = Pipe()
    shell.executableURL = URL(fileURLWithPath: "/bin/sh")
    shell.arguments = ["-c", "mkdir \(folder) && cd \(folder) || exit\n\(commands)\n\(script)"]
    shell.standardOutput = output
    try shell.run()
    let printed = output.fileHandleForReading.readDataToEndOfFile()
    shell.waitUntilExit()
    return WorkspaceSurvey(output: String(decoding: printed, as: UTF8.self))
  }

  @Test("downloads and the trash are named with their sizes, unless the owner saves them")
  func kinds() throws {
    let found = try survey(
      after: """
        mkdir -p .cache/huggingface/hub/models--a--b/blobs .local/share/Trash
        head -c 300000 /dev/urandom > .cache/huggingface/hub/models--a--b/blobs/1
        echo secret > .cache/huggingface/token
        """)
    let leftOut = found.leftOut(saving: [])
    #expect(leftOut.map(\.kind) == [.downloads, .trash])
    #expect(leftOut[0].bytes >= 300_000 && leftOut[1].paths == [".local/share/Trash"])
    #expect(found.leftOut(saving: [.downloads]).map(\.kind) == [.trash])
    #expect(!found.exclusions(saving: [.downloads]).contains("/.cache/pip"))
  }

  @Test("the renter can list paths that are not saved, also in a file from Windows")
  func ignored() throws {
    let found = try survey(
      after: #"""
        mkdir -p data/big 'my runs/1' 'my runs/2' && echo a > data/big/a
        printf '\357\273\277/workspace/data/big/\r\n# a comment\r\n\r\n..\r\nmissing\r\nmy runs/*' > .p2pnodeignore
        """#)
    #expect(found.leftOut(saving: []).map(\.paths) == [["data/big", "my runs/*"]])
    #expect(found.exclusions(saving: []).suffix(2) == ["/data/big", "/my runs/*"])
    #expect(found.leftOut(saving: [.ignored]).isEmpty)
  }

  @Test("the renter hears of downloads at the first large save of models, and not at later ones")
  func largeSave() throws {
    var downloads = WorkspaceDownloads()
    downloads.update(from: try survey(after: "truncate -s 200M a.safetensors; truncate -s 2G data.bin")) { _ in false }
    #expect(downloads.largeSaveText(workspace: "art") == nil)
    let large = try survey(after: "mkdir m; truncate -s 2G 'm/my model.safetensors'")
    downloads.update(from: large) { _ in false }
    #expect(downloads.largeSaveText(workspace: "art")?.hasPrefix("2.1 GB of models, such as m/my model.") == true)
    for isSaved in [true, false] {
      downloads.update(from: large) { _ in isSaved }
      #expect(downloads.largeSaveText(workspace: "art") == nil)
    }
  }

  @Test("uv's cache is saved if an environment links into it")
  func linkedCache() throws {
    let cache = "mkdir -p .cache/uv/archive env"
    #expect(try survey(after: cache).exclusions(saving: []).contains("/.cache/uv"))
    let linked = try survey(after: cache + "; ln -s $PWD/.cache/uv/archive env/torch")
    #expect(!linked.exclusions(saving: []).contains("/.cache/uv"))
  }

  @Test("a machine cannot make a save exclude other files, or overflow its sums")
  func strangeOutput() {
    let lines = ["download 1 - - ../*", "ignored 1 $(x)", "size 1 thesis"]
    let sizes = Array(repeating: "size \(Int64.max) .cache/pip", count: 10_000)
    let found = WorkspaceSurvey(output: (lines + sizes).joined(separator: "\n"))
    #expect(found.exclusions(saving: []) == WorkspaceSurvey().exclusions(saving: []))
    #expect(found.leftOut(saving: []).flatMap(\.paths) == [".cache/pip"])
  }

  @Test("a kept disk is restored over only if all of its work is known to be saved")
  func restoring() throws {
    let (earlier, own) = (RestoreMarker(rental: "aa"), RestoreMarker(rental: "bb"))
    let kept = try survey(after: "touch .p2pnode-kept \(earlier.name)")
    #expect(kept.restoring(for: own) { _ in true } == .overSaved(markers: [earlier.name]))
    #expect(kept.restoring(for: own) { _ in false } == .rescueFirst)
    #expect(kept.restoring(for: earlier) { _ in false } == .plain)
    #expect(try survey(after: "touch .p2pnode-kept").restoring(for: own) { _ in true } == .rescueFirst)
    #expect(try survey(after: "").restoring(for: own) { _ in false } == .plain)
  }
}
