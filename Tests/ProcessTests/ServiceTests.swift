import Foundation
import Market
import NodeAPI
import NodeClient
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite(
    "Services", .serialized, .timeLimit(.minutes(15)),
    .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  struct ServiceTests {
    private static let task = """
      name: Chat
      workdir: .
      resources: {accelerators: H100, ports: 8080}
      service: {readiness_probe: /version, replicas: 2}
      run: python -m http.server -b 127.0.0.1 8080
      """

    @Test("a service keeps its address through a restart, a good update, a bad one and a lost provider")
    func lifetime() async throws {
      try await RentalScene.with { rental in
        try await rental.withSecondProvider { other in
          let renter = rental.renter
          let project = try Project(renter)
          let port = try LoopbackPort.findFree().port
          defer { killRunner(of: renter) }
          func serve(version: String, _ words: String...) async throws -> FinishedCommand {
            try version.write(toFile: project.path + "/version", atomically: true, encoding: .utf8)
            return try await project.run([NodeBinary.path, "serve", "--yes", "service.yaml"] + words)
          }
          func answers() async throws -> Set<Substring> {
            let client = """
              from urllib.request import urlopen
              for _ in range(4): print(urlopen('http://127.0.0.1:\(port)/version').read().decode())
              """
            return Set(try await TestPython.run(client, on: "").split(separator: "\n"))
          }
          func status() async throws -> ServiceDocument {
            try #require(try await renter.client.call(API.services).services.first)
          }
          try Self.task.write(toFile: project.path + "/service.yaml", atomically: true, encoding: .utf8)

          let dryRun = ["serve", "--dry-run", "--model", "a/b", "--at-most", "200/day", "--listen", "\(port)"]
          let model = try await project.run([NodeBinary.path] + dryRun)
          #expect(model.output.contains("vllm-openai") && model.output.contains("0 files"), "\(model)")
          let ownImage = try await project.run([NodeBinary.path] + dryRun + ["--image", "example/server:1"])
          #expect(ownImage.output.contains("example/server:1"), "\(ownImage)")
          let large = try await project.run([NodeBinary.path] + dryRun + ["--model", "a/b-8B"])
          #expect(large.error.contains("30 GB"), "\(large)")
          #expect(try await serve(version: "one").error.contains("needs a budget"))
          let first = try await serve(version: "one", "--at-most", "200/day", "--listen", "\(port)")
          try #require(first.output.contains("2 of 2 replicas ready") && first.output.contains("4.10 USD"), "\(first)")
          #expect(try await answers() == ["one"])

          let jobs = try await status().replicas.map(\.job)
          let again = try await project.run([NodeBinary.path, "serve", "--yes", "service.yaml"])
          #expect(again.exit == .status(0) && again.error.contains("has not changed"), "\(again)")
          #expect(try await renter.command("jobs", "stop").error.contains("replicas of services keep running"))
          #expect(try await status().readyReplicas.map(\.job) == jobs)

          #expect(try await serve(version: "one", "--at-most", "300/day").error.contains("chat budget 300/day"))
          _ = try await renter.command("service", "chat", "budget", "300/day")
          let token = try #require(try await renter.client.call(API.tokens).first)
          #expect(token.spendMicros == 300_000_000 && token.leftMicros < token.spendMicros)
          #expect(try await status().budgetMicros == token.spendMicros)

          // A restore replaces the whole directory, and the lock with it.
          let displaced = try #require(runner(of: renter))
          try FileManager.default.removeItem(atPath: renter.file("services/chat/lock"))
          try await eventually("the runner makes way for another") {
            !isRunner(displaced, of: renter) && runner(of: renter) != nil
          }

          killRunner(of: renter)
          project.killRunners()
          try await renter.kill()
          try await renter.start(peers: [try await rental.provider.address(), try await other.address()])
          try await eventually("the service is back") { try await answers() == ["one"] }

          let second = try await serve(version: "two")
          #expect(second.exit == .status(0), "\(second)")
          #expect(try await answers() == ["two"])
          #expect(Set(try await status().readyReplicas.map(\.provider)).count == 2)

          try await eventually("an old replica's GPU is on sale again") {
            try await serve(version: "three", "--dry-run").isSuccess
          }
          let third = try await serve(version: "three", "--", "echo no model; exit 3")
          #expect(third.error.contains("no model") && third.error.contains("version 2 keeps serving"), "\(third)")
          try await eventually("the failed update is trouble") {
            try await renter.command("status").output.contains("Version 3 did not become ready")
          }

          try await rental.provider.kill()
          #expect(try await answers() == ["two"])

          _ = try await renter.command("service", "chat", "stop")
          try await eventually("it has stopped", within: .seconds(120)) { try await status().state == .stopped }
          try await eventually("its machines are given back") { try await renter.client.leases().allSatisfy(\.isOver) }
        }
      }
    }

    @Test("a service sleeps without a lease, and twenty requests wake it and its node, and rent its kept disk once")
    func sleeping() async throws {
      let terms = "credit: {early_end: used}\n"
      try await RentalScene.with(settings: terms, renterSettings: "rest_after: 3s\n", standing: "all at 2") { rental in
        let renter = rental.renter
        let project = try Project(renter)
        let port = try LoopbackPort.findFree().port
        defer { killRunner(of: renter) }
        func status() async throws -> ServiceDocument {
          try #require(try await renter.client.call(API.services).services.first)
        }
        let server = "cd /workspace && echo start >> starts && python -m http.server -b 127.0.0.1 8080"
        let options = ["--name", "chat", "--replicas", "0-1", "--sleep-after", "5s", "--at-most", "20/day"]
        let address = ["--port", "8080", "--listen", "\(port)"]
        let started = try await project.run([NodeBinary.path, "serve", "--yes"] + options + address + ["--", server])
        try #require(started.exit == .status(0), "\(started)")
        try await eventually("it sleeps without a lease", within: .seconds(120)) {
          let service = try await status()
          return try await renter.client.leases().allSatisfy(\.isOver) && service.replicas.isEmpty
        }
        let asleep = try await status()
        #expect(asleep.state == .asleep && asleep.warnings.isEmpty && asleep.wantedReplicas == 0)
        let unchanged = try await project.run(
          [NodeBinary.path, "serve", "--yes"] + options + address + ["--", server])
        #expect(unchanged.output.contains("asleep"), "\(unchanged)")
        let former = try await renter.client.leases()
        #expect(former.allSatisfy { $0.fetchEndMs ?? 0 > $0.startMs + 12 * 3_600_000 }, "its disk is kept for days")
        try await renter.waitUntilResting()

        let clients = """
          from concurrent.futures import ThreadPoolExecutor
          from urllib.request import urlopen
          print(urlopen('http://127.0.0.1:\(port)/').read().decode())
          ask = lambda _: urlopen('http://127.0.0.1:\(port)/starts').read().decode()
          print(set(ThreadPoolExecutor(20).map(ask, range(20))))
          """
        let answers = try await TestPython.run(clients, on: "")
        #expect(answers.split(separator: "\n") == [#"{"status":"asleep"}"#, #"{'start\nstart\n'}"#])
        #expect(try await renter.client.leases().count == former.count + 1)
        try await eventually("it shows the wake-up") {
          try await renter.command("service", "chat").output.contains("The last wake-up took")
        }
        _ = try await renter.command("service", "chat", "budget", "0.5/day")
        try await eventually("it says that it cannot wake") {
          try await status().warnings.contains { $0.contains("one --step costs") }
        }
        _ = try await renter.command("service", "chat", "stop")
        try await eventually("it has stopped", within: .seconds(120)) { try await status().state == .stopped }
      }
    }

    private func isRunner(_ process: Int32, of renter: TestNode) -> Bool {
      let words = (try? String(contentsOfFile: "/proc/\(process)/cmdline", encoding: .utf8)) ?? ""
      return words.contains("service\0chat\0run") && words.contains(renter.directory)
    }

    private func runner(of renter: TestNode) -> Int32? {
      let lock = (try? String(contentsOfFile: renter.file("services/chat/lock"), encoding: .utf8)) ?? ""
      return Int32(lock.dropLast()).flatMap { isRunner($0, of: renter) ? $0 : nil }
    }

    private func killRunner(of renter: TestNode) {
      if let process = runner(of: renter) { kill(process, SIGKILL) }
    }
  }
}
