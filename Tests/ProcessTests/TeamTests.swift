import Foundation
import Testing

extension ContainerTests {
  @Suite("A team's node", .serialized, .timeLimit(.minutes(15)))
  struct TeamTests {
    @Test(
      "through the proxy, two members rent, copy, launch and fetch, within their budgets and unseen by each other",
      .enabled(if: TestPython.isInstalled))
    func course() async throws {
      let settings = "http: 127.0.0.1:0\nhttp_names: [localhost:443]\nteam: {disk: 40m}"
      try await RentalScene.with(
        settings: "credit: {early_end: used}", renterSettings: settings, environment: ["SERVER_SECRET": "hunter2"],
        standing: "all at 2"
      ) { rental in
        let scratch = try TemporaryDirectory()
        let script = TestPython.root + "/Tests/ProcessTests/Client/team.py"
        let result = try await FinishedCommand.run(
          TestPython.path, [script, NodeBinary.path, rental.renter.directory, scratch.path], within: .seconds(800))
        #expect(result.exit == .status(0), "\(result.output.suffix(1500))\n\(result.error.suffix(3000))")
        #expect(!rental.renter.log.contains("p2pt_"))
      }
    }
  }
}

@Suite("The Python client by itself")
struct PythonClientTests {
  @Test("it sends only the project, and trusts no name from the node", .enabled(if: TestPython.isInstalled))
  func units() async throws {
    let result = try await FinishedCommand.run(
      TestPython.path, [TestPython.root + "/Tests/ProcessTests/Client/package_test.py"],
      environment: ["PYTHONPATH": TestPython.root + "/Packaging/python"])
    #expect(result.exit == .status(0), "\(result.error.suffix(3000))")
  }
}
