import Foundation
import Keeping
import NodeAPI
import Testing

@Suite("What a workspace leaves out")
struct WorkspaceSurveyTests {
  /// Runs the real script on a folder that some commands have filled.
  private func survey(after commands: String) throws -> WorkspaceSurvey {
    let folder = NSTemporaryDirectory() + "survey-\(UUID())"
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let script = WorkspaceSurvey.script.replacing("cd /workspace", with: "cd \(folder)")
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

  @Test("a model that the renter has created keeps its blobs, also those that it shares with a pulled one")
  func ollama() throws {
    let found = try survey(
      after: """
        mkdir -p .ollama/models/blobs .ollama/models/manifests/library && cd .ollama/models
        for blob in aa bb cc dd-partial; do echo weights > blobs/sha256-$blob; done
        printf '{"layers":["sha256:aa","sha256:bb"]}' > manifests/library/pulled
        echo '{"layers":["sha256:bb","sha256:cc"]}' > manifests/library/mine
        """)
    let names = found.exclusions(saving: []).filter { $0.hasPrefix("/.ollama/models/") }.map { $0.dropFirst(16) }
    #expect(names == ["manifests/library/pulled", "blobs/sha256-aa", "blobs/sha256-dd-partial"])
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
    let lines = ["pulled .ollama/models/../../* sha256:aa", "blob 1 .ollama/models/$(x)-partial", "size 1 thesis"]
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
