import Foundation
import NodeAPI
import NodeProcesses
import Programs
import Testing

@testable import Worker

@Suite("Images of leases", .enabled(if: Containers.obstacle == nil, Comment(rawValue: Containers.obstacle ?? "")))
struct ImageStoreTests {
  @Test("what was fetched for a renter goes when no lease has it, and the provider's own images stay")
  func removal() async throws {
    let image = try await WorkerProcess.makeImage()
    let kept = try await blocking { try keptAfterRemoval(ofCopiesOf: image) }
    #expect(kept.own && !kept.fetched)
  }

  private func keptAfterRemoval(ofCopiesOf image: String) throws -> (own: Bool, fetched: Bool) {
    let number = UInt32.random(in: 0...(.max))
    let (own, fetched) = ("localhost/p2pnode-test-\(number):own", "localhost/p2pnode-test-\(number):fetched")
    for name in [own, fetched] { try Program.run("podman", ["tag", image, name]) }
    defer { _ = try? Program.run("podman", ["untag", own, own]) }
    let list = FileManager.default.temporaryDirectory.path + "/p2pnode-images-\(number).json"
    try NodeJSON.encode([own, fetched]).write(to: URL(fileURLWithPath: list))
    defer { unlink(list) }

    let engine = Podman(runtime: Containers.runtime, storage: "")
    let store = ImageStore(engine, own: [own], list: list)
    try store.removeUnused()
    return (engine.hasImage(own), engine.hasImage(fetched))
  }
}
