import Foundation
import Jobs
import NodeAPI
import Testing

extension ContainerTests {
  @Suite("A team's node", .serialized, .timeLimit(.minutes(15)))
  struct TeamTests {
    @Test(
      "through the proxy, two members rent, copy, launch and fetch, within their budgets and unseen by each other",
      .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"), .needs("nginx"))
    func course() async throws {
      let settings = "http: 127.0.0.1:0\nhttp_names: [localhost:443]\nteam: {disk: 40m}"
      try await RentalScene.with(
        settings: "credit: {early_end: used}", renterSettings: settings, environment: ["SERVER_SECRET": "hunter2"],
        standing: "all at 2"
      ) { rental in
        let scratch = try TemporaryDirectory()
        let script = TestPython.root + "/Tests/ProcessTests/Client/team.py"
        let result = try await FinishedCommand.run(
          TestPython.path, [script, NodeBinary.path, rental.renter.directory, scratch.path],
          environment: ["PYTHONPATH": TestPython.root + "/Tests/Support"], within: .seconds(800))
        #expect(result.exit == .status(0), "\(result.output.suffix(1500))\n\(result.error.suffix(3000))")
        #expect(!rental.renter.log.contains("p2pt_"))
      }
    }
  }
}

@Suite("The Python client by itself")
struct PythonClientTests {
  @Test(
    "it sends only the project, and trusts no name from the node",
    .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  func units() async throws {
    let result = try await FinishedCommand.run(
      TestPython.path, [TestPython.root + "/Tests/ProcessTests/Client/package_test.py"],
      environment: ["PYTHONPATH": TestPython.root + "/Packaging/python"])
    #expect(result.exit == .status(0), "\(result.error.suffix(3000))")
  }
}

extension NodeProcessTests {
  @Suite("A team's node, without machines", .timeLimit(.minutes(5)))
  struct TeamRouteTests {
    private func withMember(_ body: (TestNode, _ link: String) async throws -> Void) async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start(options: ["--http", "127.0.0.1:0"])
        var request = TokenRequest(spendMicros: 1)
        request.name = "vision"
        try await body(node, try #require(try await node.client.call(API.createToken, body: request).link))
      }
    }

    private func run(_ script: String, _ arguments: [String]) async throws {
      let result = try await FinishedCommand.run(
        TestPython.path, ["\(TestPython.root)/Tests/ProcessTests/Client/\(script)"] + arguments,
        environment: ["PYTHONPATH": "\(TestPython.root)/Packaging/python:\(TestPython.root)/Tests/Support"],
        within: .seconds(240))
      #expect(result.exit == .status(0), "\(result.error.suffix(3000))")
    }

    @Test(
      "every name that Linux allows reaches a member on every system",
      .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
    func names() async throws {
      try await withMember { node, link in
        var job = Job(id: "abcd0001", task: JobTask(), createdMs: 1, results: node.file("results"))
        job.state = .succeeded
        job.token = "vision"
        let folder = node.file("jobs/\(job.id)")
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try NodeJSON.encode(job).write(to: URL(fileURLWithPath: folder + "/job.json"))
        let scratch = try TemporaryDirectory()
        try await run("result_names.py", [link, job.id.text, job.results, scratch.path])
      }
    }

    @Test(
      "no limit refuses a command that stops something",
      .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
    func stopping() async throws {
      try await withMember { _, link in try await run("stopping.py", [link]) }
    }
  }
}
