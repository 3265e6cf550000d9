import Market
import NodeAPI
import NodeConsole
import Testing
import WorkerProtocol

@testable import APIFixtures

@Suite("Leases in words")
struct LeaseTextTests {
  @Test("the list has its times within 80 columns, and says below it why a lease has failed")
  func list() {
    let table = text().rentals(
      of: [
        lease(.preparing) { ($0.gpuClass, $0.gpus) = ("rtxpro6000s-96g", 4096) },
        lease(.failed) {
          ($0.host, $0.role, $0.reason, $0.isAgreed) = ("lease-7b", .provider, "GPU 1 is gone", false)
          $0.startMs = $0.startMs - 40 * 24 * hour
          $0.endMs = $0.endMs - 40 * 24 * hour
        },
      ], isAll: false)
    let lines = table.split(separator: "\n")
    #expect(lines[2].prefix(80).contains("14 Oct 15:00:00"), "\(table)")
    #expect(lines[0].split(separator: " ") == ["LEASE", "STATE", "YOU", "CLASS", "GPUS", "FROM", "TO", "COST"])
    #expect(lines[1].hasPrefix("52c1   preparing  rent  rtxpro6000s-96g"))
    #expect(lines[3] == "7b: GPU 1 is gone (not signed by both sides).")
    #expect(text().rentals(of: [], isAll: false).contains("leases all"))
  }

  @Test("the list tells rentals apart by their workspace or job, and their image")
  func work() {
    var art = RentalDocument(
      of: lease(.ready) { $0.setup = LeaseSetupDocument(image: "docker.io/me/paint:2") }, nowMs: 0)
    art.workspace = WorkspaceDocument(name: "art", state: .running, path: "")
    art.costMicros = 420_000
    var training = RentalDocument(of: lease(.ready), nowMs: 0)
    training.job = "3fa2"
    let table = text().rentals([art, training], isAll: false)
    #expect(table.contains("0.42  art, paint:2") && table.contains("job 3fa2"), "\(table)")
  }

  @Test("the list has what is in use first, and then the latest")
  func order() {
    let states: [(String, LeaseDocument.State)] = [("a", .ended), ("b", .ready), ("c", .scheduled), ("d", .scheduled)]
    let leases = states.enumerated().map {
      index, row in
      lease(row.1) { ($0.host, $0.startMs) = ("lease-" + row.0, $0.startMs + TimeSpan(index)) }
    }
    #expect(
      String(text().rentals(of: leases, isAll: true).split(separator: "\n").dropFirst().compactMap(\.first)) == "bdca")
  }

  @Test("one lease shows its GPUs, what runs without the values of variables, and the way in")
  func one() {
    let shown = text().rental(
      of: lease {
        $0.devices = [LeasedGPUDocument(id: "GPU-1", name: "NVIDIA GeForce RTX 4090", memoryMib: 24_564)]
        $0.setup = LeaseSetupDocument(image: "debian", environment: ["TOKEN": "secret"], keys: [publicKey])
      }, login: "ssh lease-52c1")
    #expect(shown.hasPrefix("lease 52c1 ready: 1 x rtx4090-24g, rented from 7f3a111111, 1.50 USD\n"))
    #expect(shown.contains("Mon 15:00:00, 3h left"))
    #expect(shown.contains("NVIDIA GeForce RTX 4090, ") && shown.contains("TOKEN") && shown.contains("ann@desk"))
    #expect(!shown.contains("secret"))
    #expect(shown.hasSuffix("\nUse it: ssh lease-52c1"))
  }

  @Test("the way in is said only to a renter, with the start of a lease that is far off")
  func use() {
    #expect(!text().rental(of: lease { $0.role = .provider }, login: "ssh").contains("Use it"))
    #expect(!text().rental(of: lease(.ended), login: "ssh").contains("Use it"))
    #expect(
      text().use(lease(.scheduled) { $0.startMs += hour }, login: "ssh a") == "Use it from Mon 13:00:00 on: ssh a")
    #expect(text().use(lease(.scheduled) { $0.startMs += 600_000 }, login: "ssh a") == "Use it: ssh a")
    #expect(
      text().use(lease { $0.byHand = true }, login: "ssh a")
        == "The provider sets up access manually. Ask it how to log in.")
  }

  @Test("a rental is told of when it is ready, ends soon and is over, each once")
  func notices() {
    var notices = RentalNotices(after: [rental(lease(.preparing))])
    let endsSoon = RentalDocument(of: lease(), nowMs: lease().endMs - 600_000)
    var handedOver = rental(lease())
    handedOver.current.id = "another"
    let ended = rental(lease(.ended))
    let course = [rental(lease(.preparing)), rental(lease()), handedOver, endsSoon, endsSoon, ended, ended]
    #expect(course.map { notices.isNews($0) } == [false, true, false, true, false, true, false])
    #expect(text().rentalNotice(rental(lease()), login: "ssh a") == "lease 52c1 ready: 1 x rtx4090-24g. Use it: ssh a")
    #expect(
      text().rentalNotice(endsSoon, login: "ssh a")
        == "lease 52c1 ready: 1 x rtx4090-24g. It ends Mon 15:00:00, and your programs with it. "
        + "To extend it: p2pnode extend 52c1 by 1h")
    #expect(
      text().rentalNotice(rental(lease(.failed) { $0.reason = "no \u{1B}[2J image" }), login: "ssh a")
        == "lease 52c1 failed: 1 x rtx4090-24g. No \u{FFFD}[2J image.")
  }

  @Test("a job's machine is never said to end soon, and a short rental is warned halfway through")
  func warningLead() {
    let short = lease { $0.startMs = $0.endMs - 240_000 }
    #expect(RentalDocument(of: short, nowMs: short.endMs - 121_000)[.endsSoon] == nil)
    #expect(RentalDocument(of: short, nowMs: short.endMs - 120_000)[.endsSoon]?.timeMs == short.endMs)
    let ofJob = lease { $0.setup = LeaseSetupDocument(environment: [LeaseSetupDocument.jobVariable: "1"]) }
    #expect(RentalDocument(of: ofJob, nowMs: ofJob.endMs - 1000)[.endsSoon] == nil)
  }

  @Test("an end is told from the reader's side, with the files and the cost")
  func ended() {
    let own = lease(.ended) {
      ($0.reason, $0.costMicros, $0.isCostFinal) = ("the renter ended it", 871_000, true)
      $0.fetchEndMs = $0.endMs + 24 * hour
    }
    let lines = text().rental(of: own, login: "ssh").split(separator: "\n")
    #expect(lines[1] == "You ended it.")
    #expect(
      lines[2].hasPrefix("Your files stay until Tue 15:00:00, unless the provider needs the space. To fetch them: "))
    #expect(lines.last == "This rental has cost 0.88 USD.")
    let idle = lease(.ended) { ($0.reason, $0.isAgreed) = ("the provider ended it: it was idle", false) }
    #expect(rental(idle).conditions.map(\.text) == ["It ended because it was idle."])
  }

  @Test("a lease ends soon in its last ten minutes, unless it is no longer")
  func endsSoon() {
    let end = lease().endMs
    #expect(!lease().isEndingSoon(atMs: end - 600_001))
    #expect(lease().isEndingSoon(atMs: end - 600_000))
    #expect(!lease(.ended).isEndingSoon(atMs: end))
    #expect(!lease { $0.startMs = end - 600_000 }.isEndingSoon(atMs: end - 1))
  }
}

private func rental(_ lease: LeaseDocument) -> RentalDocument {
  RentalDocument(of: lease, nowMs: text().time.now)
}

extension DocumentText {
  func rental(of lease: LeaseDocument, login: String) -> String {
    rental(RentalDocument(of: lease, nowMs: time.now), login: login)
  }

  fileprivate func rentals(of leases: [LeaseDocument], isAll: Bool) -> String {
    rentals(leases.map { RentalDocument(of: $0, nowMs: time.now) }, isAll: isAll)
  }
}
