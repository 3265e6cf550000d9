import Foundation
import Programs
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerCore

@Suite("Making room for a new lease")
struct DiskShortageTests {
  @Test("nothing is removed in vain, and what was spared goes last")
  func victims() {
    let holdings: [WorkerLeaseID: DiskShortage.Holding] = [
      "spared": .init(bytes: 9, isReduced: true), "small": .init(bytes: 1, isReduced: false),
      "job": .init(bytes: 6, isReduced: false), "running": .init(bytes: 99, isReduced: false),
    ]
    let victims = [0, 1, 5, 8, 17].map {
      DiskShortage(missingBytes: $0, holdings: holdings).victim(amongOldestFirst: ["spared", "small", "job"])?.id
    }
    #expect(victims == [nil, "small", "job", "spared", nil])
  }

  @Test("what was written in the image's working directory joins the workspace, and no link is followed")
  func workingFiles() throws {
    let scratch = try Scratch()
    let folder = LeaseFolder(of: "0123", in: scratch.path)
    func shell(_ script: String) throws -> String {
      try Program.run("sh", ["-c", #"mkdir -p "$0" && cd "$0" && "# + script, folder.disk])
    }
    _ = try shell(
      """
      mkdir -p host changes/upper/app/runs changes/upper/app/trap changes/upper/opt workspace/from-image
      touch host/secret changes/upper/app/runs/model changes/upper/app/trap/planted changes/upper/opt/package
      echo edited > workspace/from-image/notes && touch -d yesterday workspace/from-image/notes changes/upper/app/notes
      ln -s $PWD/host changes/upper/app/door && ln -s $PWD/host workspace/from-image/trap
      """)
    var container = MadeContainer(setup: LeaseSetupDocument(), image: "app")
    container.workingDirectory = "/app"
    container.imageId = "1234"
    container.setup.diskKey = String(repeating: "0", count: 32)
    let layer = KeptLayer(folder: folder)
    try layer.close(after: container)
    let files = try shell("ls host; find workspace -type f -printf '%P\\n' | sort; cat workspace/from-image/notes*")
    #expect(files == "secret\nfrom-image/notes\nfrom-image/notes.before-end\nfrom-image/runs/model\nedited\n")

    try layer.take(forImage: "1234")
    #expect(try shell("ls changes/upper/opt") == "package\n")
    try layer.close(after: container)
    try KeptFiles(folder: folder).reduce(byBytes: 1)
    #expect(
      try shell("ls . workspace/from-image/runs").split(separator: "\n").filter { !$0.hasSuffix(":") } == [
        "host", "workspace", "model",
      ])
    withExtendedLifetime(scratch) {}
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
