import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import Testing
import WorkerProtocol

extension NodeProcessTests {
  @Suite("Jobs, templates and the ssh command over the API", .timeLimit(.minutes(5)))
  struct RenterRouteTests {
    /// Writes the folder of a job that has ended.
    private func addJob(_ id: String, createdMs: Timestamp, log: String, to node: TestNode) throws {
      var task = JobTask()
      task.run = "python train.py"
      var job = Job(id: JobID(id), task: task, createdMs: createdMs, results: node.file("results"))
      job.state = .succeeded
      let folder = node.file("jobs/\(id)")
      try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
      try NodeJSON.encode(job).write(to: URL(fileURLWithPath: folder + "/job.json"))
      try log.write(toFile: folder + "/log", atomically: true, encoding: .utf8)
    }

    @Test("jobs are listed as the command lists them, and their logs are plain text")
    func jobs() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        #expect(try await node.client.call(API.jobs).jobs.isEmpty)
        try addJob("abcd0001", createdMs: 1, log: "\u{1B}[31mloss\u{1B}[0m 0.25\n", to: node)
        try addJob("abcd0002", createdMs: 2, log: String(repeating: "a", count: 100_000) + "end", to: node)

        let listed = try await node.client.call(API.jobs).jobs
        #expect(listed.map(\.id) == ["abcd0002", "abcd0001"])
        #expect(try await node.document("jobs") == listed)
        #expect(try await node.client.text(API.jobLog, "ABCD0001") == "loss 0.25\n")
        let long = try await node.client.text(API.jobLog, "abcd0002")
        #expect(long.utf8.count == 65_536 && long.hasSuffix("end"))
        let short = try RawRequest.get("/v1/jobs/abcd0002/log?bytes=4", from: node)
        #expect(short.body == "aend" && short.head.contains("nosniff"), "\(short)")

        try "{".write(toFile: node.file("jobs/abcd0001/job.json"), atomically: true, encoding: .utf8)
        #expect(try await node.client.call(API.jobs).jobs.map(\.id) == ["abcd0002"])
        #expect(try RawRequest.get("/v1/jobs", from: node).body.contains("abcd0001/job.json is damaged"))
      }
    }

    @Test("only the owner reads jobs, and only by the id of a job")
    func access() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start(options: ["--http", "127.0.0.1:0"])
        try addJob("abcd0001", createdMs: 1, log: "", to: node)
        try addJob("abcd0002", createdMs: 2, log: "", to: node)
        let listener = try await HTTPListener(of: node)
        for (id, status) in ["abcd0001": 200, "abcd": 400, "ffff": 404, "..": 400, "abcd0001%2F..": 400] {
          #expect(try await listener.ask("GET", "/v1/jobs/\(id)/log", listener.bearer).status == status, "\(id)")
        }
        let secret = try #require(
          try await node.client.call(API.createToken, body: TokenRequest(spendMicros: 1)).secret)
        for (path, status) in ["jobs/abcd0001/log": 404, "jobs/abcd0001/results": 404, "ssh-command": 403] {
          let answer = try await listener.ask("GET", "/v1/\(path)", ["Authorization: Bearer \(secret)"])
          #expect(answer.status == status, "\(path)")
        }
        var stranger = node.client
        stranger.token = secret
        #expect(try await stranger.call(API.jobs).jobs == [])
      }
    }

    @Test("a template names its image and the classes that it runs on")
    func templates() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        let document: TemplatesDocument = try NodeJSON.decode(
          from: RawRequest.get("/v1/templates", from: node).body.utf8)
        let jupyter = try #require(document.templates.first { $0.name == "jupyter" })
        #expect(jupyter.image == SoftwareTable().jupyter.name && jupyter.port == 8888 && jupyter.minimumDriver == "570")
        #expect(Set(jupyter.gpuClasses).isSuperset(of: ["h100-sxm-80g", "a100-sxm-80g"]))
        let listed = market.genesis.gpuClasses.filter { jupyter.gpuClasses.contains($0.id) }
        #expect(Set(listed.map(\.vendor)) == ["NVIDIA"])
      }
    }

    @Test("pasted into a shell, the ssh command reaches a node in a directory with an awkward name")
    func sshCommand() async throws {
      try await TestMarket.with { market in
        let node = try market.node("it's mine")
        try await node.start()
        let answer = try RawRequest.get("/v1/ssh-command", from: node)
        let command = try NodeJSON.decode(SSHCommandDocument.self, from: answer.body.utf8).sshCommand
        let pasted = try await FinishedCommand.run("/bin/sh", ["-c", command + " lease-52c1"])
        let refusal = await #expect(throws: NodeClientError.self) { try await node.client.call(API.lease, "52c1") }
        #expect(pasted.error.contains(try #require(refusal).description), "\(pasted)")
      }
    }
  }
}
