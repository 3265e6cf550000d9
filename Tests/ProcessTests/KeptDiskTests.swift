import Foundation
import NodeAPI
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("Coming back to a kept disk", .timeLimit(.minutes(10)))
  struct KeptDiskTests {
    private static let model = ".cache/huggingface/hub/models--a--b/blobs/1"

    @Test("only its workspace gets a disk back, with its models and packages, and with the changes made since")
    func resuming() async throws {
      let standing = "all at 2"
      try await RentalScene.with(settings: "credit: {early_end: used}\n", standing: standing) { scene in
        let renter = scene.renter
        func stop(_ name: String) async throws -> String {
          let stopped = try await renter.command("workspace", name, "stop")
          try #require(stopped.exit == .status(0), "\(stopped)")
          try await eventually("both GPUs are on sale again", within: .seconds(120)) {
            try await renter.command("rent", "h100:2", "--dry-run").exit == .status(0)
          }
          return stopped.error
        }
        let first = try await scene.rent("h100", "--workspace", "art")
        let work = """
          cd /workspace && mkdir -p $(dirname \(Self.model)) /opt/out && echo weights > \(Self.model)
          echo secret > .cache/huggingface/token && echo mine > notes && echo old > draft && echo installed > /opt/out/image
          """
        _ = try await scene.shell(first, work)
        let warnings = try await stop("art")
        #expect(warnings.contains("/opt/out (1 file)") && warnings.contains("Not saved: downloads ("))
        let files = renter.directory + "/workspaces/art/files/"
        #expect(access(files + Self.model, F_OK) != 0 && access(files + ".cache/huggingface/token", F_OK) == 0)
        let late = try await renter.command("workspace", "art", "--save", "downloads")
        #expect(late.output.contains("Not saved: downloads"), "a stopped workspace fetches nothing: \(late)")

        let other = try await scene.rent("h100", "--workspace", "other")
        #expect(try await scene.shell(other, "ls /workspace; test ! -e /workspace/\(Self.model)") == "")
        _ = try await stop("other")
        let forged = try await renter.command("rent", "h100", "--env", "P2PNODE_DISK=1", "--dry-run")
        #expect(forged.error.contains("only your node can set"), "\(forged)")

        try FileManager.default.removeItem(atPath: files + "draft")
        try "edited\n".write(toFile: files + "notes", atomically: true, encoding: .utf8)
        #expect(
          try await renter.command("rent", "--workspace", "art", "--dry-run").output.contains("still have your disk"))
        let second = try await scene.rent("--workspace", "art")
        let found = try await scene.shell(
          second, "cd /workspace && ls && cat notes \(Self.model) /opt/out/image .cache/huggingface/token")
        #expect(found == "notes\nedited\nweights\ninstalled\nsecret\n")
        #expect(try await !renter.command("end", second.name).error.contains("Not saved"))
        #expect(access(files + Self.model, F_OK) == 0)
      }
    }
  }
}
