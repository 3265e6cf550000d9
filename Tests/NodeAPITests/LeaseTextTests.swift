import NodeAPI
import NodeConsole
import Testing
import WorkerProtocol

@Suite("Leases in words")
struct LeaseTextTests {
  @Test("the list fits 80 columns, and says below it why a lease has failed")
  func list() {
    let table = text().leases(
      [
        lease(.preparing) { ($0.gpuClass, $0.gpus) = ("rtxpro6000s-96g", 4096) },
        lease(.failed) {
          ($0.host, $0.role, $0.reason, $0.isAgreed) = ("lease-7b", .provider, "GPU 1 is gone", false)
          $0.endMs += 40 * 24 * hour
        },
      ], isAll: false)
    let lines = table.split(separator: "\n")
    #expect(lines.prefix(3).allSatisfy { $0.count <= 80 }, "\(table)")
    #expect(lines[0].split(separator: " ") == ["LEASE", "STATE", "YOU", "CLASS", "GPUS", "FROM", "TO"])
    #expect(lines[1].hasPrefix("52c1   preparing  rent  rtxpro6000s-96g"))
    #expect(lines[3] == "7b: GPU 1 is gone (not signed by both sides)")
    #expect(text().leases([], isAll: false).contains("leases all"))
  }

  @Test("the list has what is in use first, and then the latest")
  func order() {
    let states: [(String, LeaseDocument.State)] = [("a", .ended), ("b", .ready), ("c", .scheduled), ("d", .scheduled)]
    let leases = states.enumerated().map {
      index, row in
      lease(row.1) { ($0.host, $0.startMs) = ("lease-" + row.0, $0.startMs + Int64(index)) }
    }
    #expect(String(text().leases(leases, isAll: true).split(separator: "\n").dropFirst().compactMap(\.first)) == "bdca")
  }

  @Test("one lease shows its GPUs, what runs without the values of variables, and the way in")
  func one() {
    let shown = text().lease(
      lease {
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
    #expect(!text().lease(lease { $0.role = .provider }, login: "ssh").contains("Use it"))
    #expect(!text().lease(lease(.ended), login: "ssh").contains("Use it"))
    #expect(
      text().use(lease(.scheduled) { $0.startMs += hour }, login: "ssh a") == "Use it from Mon 13:00:00 on: ssh a")
    #expect(text().use(lease(.scheduled) { $0.startMs += 600_000 }, login: "ssh a") == "Use it: ssh a")
    #expect(
      text().use(lease { $0.byHand = true }, login: "ssh a")
        == "The provider sets up access manually. Ask it how to log in.")
  }

  @Test("a lease is told of when it is ready, ends soon and is over, each once")
  func notices() {
    var notices = LeaseNotices(after: [lease(.preparing)])
    let endsSoon = lease { $0.endsSoon = true }
    let course = [lease(.preparing), lease(), lease(), endsSoon, endsSoon, lease(.ended), lease(.ended)]
    #expect(course.map { notices.isNews($0) } == [false, true, false, true, false, true, false])
    #expect(LeaseNotices(after: [lease(.ended)]).told(of: lease(.ended)))
    #expect(text().leaseNotice(lease(), login: "ssh a") == "lease 52c1 ready: 1 x rtx4090-24g. Use it: ssh a")
    #expect(
      text().leaseNotice(endsSoon, login: "ssh a")
        == "lease 52c1 ready: 1 x rtx4090-24g, and ends Mon 15:00:00: copy any files that you want to keep")
    #expect(
      text().leaseNotice(lease(.failed) { $0.reason = "no \u{1B}[2J image" }, login: "ssh a")
        == "lease 52c1 failed: 1 x rtx4090-24g: no \u{FFFD}[2J image")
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

extension LeaseNotices {
  /// Whether a lease is no news.
  fileprivate func told(of lease: LeaseDocument) -> Bool {
    var copy = self
    return !copy.isNews(lease)
  }
}
