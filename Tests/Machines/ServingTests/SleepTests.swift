import Market
import ServiceProxy
import Testing

@testable import ProxyFixtures
@testable import Serving

@Suite("A service that sleeps", .timeLimit(.minutes(2)))
struct SleepTests {
  private func asleep() -> SimulatedService {
    var service = SimulatedService(replicas: 0...1)
    service.run(minutes: 16)
    #expect(service.ready.count == 1, "the version is proven first, and the quiet time counts from then")
    service.run(minutes: 2)
    #expect(service.fleet.replicas.isEmpty && service.fleet.dormancy?.isAsleep == true)
    return service
  }

  @Test("sleep costs nothing, and a request wakes it even if its client gives up")
  func waking() {
    var service = asleep()
    let purchases = service.purchases
    service.run(minutes: 24 * 60)
    #expect(service.purchases == purchases && service.machines.isEmpty)
    service.rate = 20
    service.tick()
    service.rate = 0
    service.run(minutes: 3)
    #expect(service.ready.count == 1 && service.launchCount == 2)
    let expected: TimeSpan = SimulatedService.minute * 2 + SimulatedService.tickMs
    #expect(service.fleet.dormancy?.lastWakeUpMs == expected)
    service.run(minutes: 16)
    #expect(service.machines.isEmpty)
  }

  @Test("a stream that begins as it falls asleep keeps its replica")
  func lateStream() {
    var service = SimulatedService(replicas: 0...1)
    while service.fleet.dormancy?.isAsleep != true { service.tick() }
    service.machines[service.fleet.replicas[0].job]?.openRequests = 1
    service.rate = 1
    #expect(service.run(minutes: 60) == 1 && service.launchCount == 1)
  }

  @Test("an update is proven at once, and one that fails leaves the old version", arguments: [true, false])
  func update(works: Bool) {
    var service = asleep()
    service.update(to: works ? .works : .exits)
    service.run(minutes: 30)
    #expect(service.fleet.provenVersion == (works ? 2 : 1) && service.machines.isEmpty && !service.hasFailed)
  }

  @Test("it sleeps on after a rejected update to a version that never sleeps")
  func rejectedFixedCount() {
    var service = asleep()
    service.update(to: .exits, scaling: ScalingPolicy())
    service.run(minutes: 5)
    #expect(service.fleet.rejections.count == 1 && service.launchCount == 2)
    #expect(service.fleet.dormancy?.isAsleep == true && service.machines.isEmpty)
  }

  @Test("only real requests with the key wake it, and they wait for their answers")
  func requests() async throws {
    var limits = ProxyLimits()
    limits.waitingTime = .zero
    try await Stage.with(["a"], limits: limits, key: "secret") { stage in
      let key = "x-api-key: secret\r\n"
      let terms = WakingTerms(version: 1, probePath: "/health", canWake: true)
      try await stage.route(to: ["a"], waking: terms)
      let listing = try await stage.request("GET /v1/models", headers: key)
      try await stage.next().peer.send("HTTP/1.1 200 OK\r\ncontent-length: 5\r\n\r\nqwen3")
      await listing.read(until: "qwen3")

      try await stage.route(to: [], waking: terms)
      #expect(try await stage.request("GET /v1/models", headers: key).read(until: "qwen3").hasPrefix("HTTP/1.1 200"))
      #expect(try await stage.request("GET /health", headers: key).read(until: "asleep").hasPrefix("HTTP/1.1 200"))
      #expect(try await stage.request("GET /api/ps", headers: key).read(until: "[]}").hasSuffix(#"{"models":[]}"#))
      #expect(try await stage.request("HEAD /", headers: key).read(until: "\r\n\r\n").hasPrefix("HTTP/1.1 200"))
      #expect(try await stage.request("POST /v1/completions").read(until: "invalid_api").hasPrefix("HTTP/1.1 401"))
      try await stage.route(to: [], waking: WakingTerms(version: 1, probePath: "/health", canWake: false))
      #expect(try await stage.request("GET /health", headers: key).read(until: "no_replica").hasPrefix("HTTP/1.1 503"))
      try await stage.route(to: [], waking: terms)
      let idle = try await stage.proxy.traffic()
      #expect(idle.openUses == nil && idle.finishedUses == nil)

      let client = try await stage.request("POST /v1/completions", headers: key)
      try await stage.wait { $0.openUses == 1 }
      try await stage.route(to: ["a"], waking: terms)
      try await stage.next().peer.send("HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\ndone")
      #expect(await client.read(until: "done").hasPrefix("HTTP/1.1 200"))
      try await stage.wait { $0.openUses == 0 && $0.finishedUses == 1 }

      try await stage.route(to: [], waking: WakingTerms(version: 2, probePath: "/health", canWake: true))
      let next = try await stage.request("GET /v1/models", headers: key)
      try await stage.wait { $0.openUses == 1 }
      next.close()
      try await stage.wait { $0.openUses == 0 }

      let hopeless = try await stage.request("POST /v1/completions", headers: key)
      try await stage.wait { $0.openUses == 1 }
      try await stage.route(to: [], waking: WakingTerms(version: 2, probePath: "/health", canWake: false))
      #expect(await hopeless.read(until: "no_replica").hasPrefix("HTTP/1.1 503"))
    }
  }
}
