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
      "spared": .init(bytes: 9, isReduced: true), "small": .init(bytes: 1, isReduced: false),
      "job": .init(bytes: 6, isReduced: false), "running": .init(bytes: 99, isReduced: false),
    ]
    let victims = [0, 1, 5, 8, 17].map {
      DiskShortage(missingBytes: $0, holdings: holdings).victim(amongOldestFirst: ["spared", "small", "job"])?.id
    }
    #expect(victims == [nil, "small", "job", "spared", nil])
  }

  @Test("the largest files go first, the listed ones stay, and nothing outside of the workspace is touched")
  func reducing() throws {
    let scratch = try Scratch()
    let folder = LeaseFolder(of: "0123", in: scratch.path)
    func shell(_ script: String) throws -> String {
      try Program.run("sh", ["-c", #"mkdir -p "$0" && cd "$0" && "# + script, folder.workspaceChanges])
    }
    func left() throws -> [Substring] {
      try shell("find . ../host -type f ! -name .p2pnode-keep").split(separator: "\n").sorted()
    }
    _ = try shell(
      #"""
      mkdir -p work/outputs work/data ../host && ln -s ../host link && touch .p2pnode-restored-1
      for file in work/outputs/checkpoint work/model.pt ../host/file; do head -c 900000 /dev/urandom > $file; done
      head -c 500000 /dev/urandom > work/data/set && echo idea > note
      printf '%s\n' work/outputs 'work/*.pt' link/none ../host/none > .p2pnode-keep
      """#)
    let listed: [Substring] = ["./work/model.pt", "./work/outputs/checkpoint"]
    let files = KeptFiles(folder: folder)
    try files.reduce(byBytes: 400_000)
    #expect(try left() == ["../host/file", "./note"] + listed)
    #expect(!files.isReduced)
    try files.reduce(byBytes: 400_000)
    #expect(try left() == ["../host/file"] + listed)
    #expect(files.isReduced)
    withExtendedLifetime(scratch) {}
  }
}
