import Market
import Testing

@testable import Serving

@Suite("A service's replicas")
struct FleetTests {
  private func running(replicas: ClosedRange<Int> = 2...2, dailyBudget: Int64 = 1000) -> SimulatedService {
    var service = SimulatedService(replicas: replicas, dailyBudget: dailyBudget)
    service.run(minutes: 3)
    #expect(service.ready.count == replicas.lowerBound)
    return service
  }

  @Test("a replica whose lease cannot continue is replaced first, and finishes its requests")
  func expiry() {
    var service = running()
    let expiring = service.ready[0].job
    service.machines[expiring]?.canExtend = false
    service.machines[expiring]?.openRequests = 1
    #expect(service.run(minutes: 20) == 2)
    #expect(service.fleet.replicas.map(\.phase) == [.draining, .ready, .ready])
    service.machines[expiring]?.openRequests = 0
    service.run(minutes: 1)
    #expect(service.machines[expiring] == nil && service.launchCount == 3)
  }

  @Test("a frozen replica is replaced, and one that is paused for lack of payment is not")
  func failure() {
    var service = running()
    let jobs = service.ready.map(\.job)
    let time = service.time
    service.machines[jobs[0]]?.frozenMs = time
    service.machines[jobs[1]]?.isPaused = true
    service.run(minutes: 10)
    #expect(service.fleet.replicas.map(\.phase) == [.unresponsive, .ready] && service.launchCount == 3)
  }

  @Test("a replica whose job is stopped, or whose machine is drained, finishes its requests and is replaced")
  func dismissal() {
    var service = running()
    let dismissed = service.ready[0].job
    service.machines[dismissed]?.isDismissed = true
    service.machines[dismissed]?.openRequests = 1
    service.run(minutes: 3)
    #expect(service.fleet.replicas.map(\.phase) == [.draining, .ready, .ready])
  }

  @Test("an update replaces one replica at a time, and never has fewer ready")
  func update() {
    var service = running()
    service.update(to: .works)
    #expect(service.run(minutes: 1) == 2 && service.machines.count == 3)
    #expect(service.run(minutes: 10) == 2)
    #expect(service.fleet.replicas.map(\.version) == [2, 2])
  }

  @Test(
    "a failed update keeps the old version, also for replacements", arguments: [SimulatedService.Server.exits, .hangs])
  func failedUpdate(server: SimulatedService.Server) {
    var service = running()
    service.update(to: server)
    #expect(service.run(minutes: 60) == 2 && service.launchCount == 3)
    #expect(service.fleet.rejections.map(\.version) == [2])
    let expiring = service.ready[0].job
    service.machines[expiring]?.canExtend = false
    #expect(service.run(minutes: 60) == 2)
    #expect(service.fleet.replicas.map(\.version) == [1, 1] && service.launchCount == 4)
  }

  @Test("a server that never becomes ready stops costing money", arguments: [SimulatedService.Server.exits, .hangs])
  func neverReady(server: SimulatedService.Server) {
    var service = SimulatedService(replicas: 2...2, server: server)
    service.run(minutes: 600)
    #expect(service.hasFailed && service.machines.isEmpty && service.launchCount == 2)
  }

  @Test("a server that has worked, and now exits, is tried less and less often")
  func crashLoop() {
    var service = running(replicas: 1...1)
    service.breakServer(of: 1)
    service.run(minutes: 600)
    #expect(!service.hasFailed && (10...20).contains(service.launchCount))
  }

  @Test("the count follows a lasting load, as far as the budget pays for it around the clock")
  func scaling() {
    var service = running(replicas: 1...8, dailyBudget: 3 * 48 + 10)
    service.rate = 20
    service.run(minutes: 4)
    #expect(service.machines.count == 1)
    service.run(minutes: 10)
    #expect(service.ready.count == 3)
    service.rate = 0.5
    #expect(service.run(minutes: 19) == 3)
    #expect(service.run(minutes: 5) == 1 && service.machines.count == 1)
  }

  @Test("a service that has used up its budget starts no job, and comes back by itself")
  func smallBudget() {
    var service = running(replicas: 1...1, dailyBudget: 10)
    service.run(minutes: 23 * 60)
    #expect(service.fleet.replicas.isEmpty && service.launchCount == 1)
    service.run(minutes: 70)
    #expect(service.ready.count == 1)
  }

  @Test("through a month of failures, updates and changing load, a replica is always ready")
  func month() {
    var random = SplitMix64(seed: 1)
    var service = running(replicas: 2...5, dailyBudget: 400)
    for hour in 0..<30 * 24 {
      if hour % 6 == 0 { service.rate = Double.random(in: 0...6, using: &random) }
      let victim = service.ready.randomElement(using: &random)?.job ?? ""
      let time = service.time
      switch Int.random(in: 0..<24, using: &random) {
      case 0, 1: service.machines[victim]?.frozenMs = time
      case 2, 3, 4: service.machines[victim]?.canExtend = false
      case 5: service.machines[victim]?.isDismissed = true
      case 6: service.update(to: [.works, .exits, .hangs].randomElement(using: &random) ?? .works)
      default: break
      }
      let fewest = service.run(minutes: 60)
      #expect(fewest >= 1 && service.ready.count >= 2, "hour \(hour)")
      #expect(service.machines.count <= service.fleet.wantedCount + 2, "hour \(hour)")
    }
    #expect(service.launchCount > 100 && !service.hasFailed)
  }

  @Test("a service keeps its number of firm replicas through losses and scaling")
  func firmReplicas() throws {
    var service = SimulatedService(replicas: 1...3, firmCount: 1)
    service.rate = 3
    service.run(minutes: 20)
    #expect(service.ready.map(\.isFirm) == [true, false, false])

    service.machines[try #require(service.ready.first).job]?.canExtend = false
    #expect(service.run(minutes: 60) == 3)
    #expect(service.ready.map(\.isFirm) == [false, false, true])

    service.rate = 0
    service.run(minutes: 60)
    #expect(service.ready.map(\.isFirm) == [true])
  }
}
