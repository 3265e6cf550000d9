import Foundation
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("Tools", .timeLimit(.minutes(10)))
  struct ToolTests {
    @Test(
      "an image's own command, a typed one and a template's open at a URL, and a crashed one starts again",
      .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
    func course() async throws {
      let script = TestPython.root + "/Tests/ProcessTests/Tools/tools.py"
      let base = try await WorkerProcess.makeImage()
      let image = "localhost/p2pnode-test-app"
      _ = try await ChildProcess.run([TestPython.path, script, "--make-image", base, image], within: .seconds(120))
      try await RentalScene.with(settings: "credit: {early_end: used}", idle: ["--image", image], standing: "all at 2")
      {
        rental in
        let scratch = try TemporaryDirectory()
        let result = try await FinishedCommand.run(
          TestPython.path, [script, NodeBinary.path, rental.renter.directory, scratch.path, image],
          within: .seconds(500))
        #expect(result.exit == .status(0), "\(result.output.suffix(1500))\n\(result.error.suffix(3000))")
      }
    }
  }
}
