import Foundation
import Programs
import Testing

@testable import Worker
@testable import WorkerCore

@Suite("Making room for a new lease")
struct DiskShortageTests {
  @Test("nothing is removed in vain, and what was spared goes last")
  func victims() {
    let holdings: [String: DiskShortage.Holding] = [
      "spared": .init(bytes: 9, contents: .reduced), "small": .init(bytes: 1, contents: .plain),
      "job": .init(bytes: 6, contents: .reducible), "running": .init(bytes: 99, contents: .plain),
    ]
    let victims = [1, 5, 8, 17].map {
      DiskShortage(missingBytes: $0, holdings: holdings).victim(amongOldestFirst: ["spared", "small", "job"])?.id
    }
    #expect(victims == ["small", "job", "spared", nil])
  }

  @Test("only the listed files stay, and nothing outside of the workspace is touched")
  func reducing() throws {
    let scratch = try Scratch()
    let folder = LeaseFolder(of: "0123", in: scratch.path)
    func shell(_ script: String) throws -> String {
      try Program.run("sh", ["-c", #"mkdir -p "$0" && cd "$0" && "# + script, folder.workspaceChanges])
    }
    _ = try shell(
      #"""
      mkdir -p work/outputs work/data ../host && ln -s ../host link
      touch work/outputs/checkpoint work/data/set work/model.pt work/other ../host/file
      printf '%s\n' work/outputs 'work/*.pt' link/none ../host/none > .p2pnode-keep
      """#)
    let files = KeptFiles(folder: folder)
    #expect(files.contents == .reducible)
    try files.reduce()
    #expect(files.contents == .reduced)
    let left = try shell("find . ../host -type f").split(separator: "\n").sorted()
    #expect(left == ["../host/file", "./work/model.pt", "./work/outputs/checkpoint"])
    withExtendedLifetime(scratch) {}
  }
}
