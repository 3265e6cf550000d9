import Market
import NodeCrypto
import Records
import Testing

@testable import LeaseFixtures
@testable import Leases

extension [LeaseEffect] {
  /// The images of the setups that the worker is given.
  fileprivate var images: [String] {
    compactMap { if case .prepare(_, _, let setup, _, _) = $0 { setup.image } else { nil } }
  }
}

@Suite("A provider and a large image")
struct ProviderImageTests {
  private let sale = makeSale(minutes: 600)

  private func record(_ sale: Sale, image: String, revision: UInt64 = 1) -> LeaseRecord {
    var record = LeaseRecord()
    record.insert(sale.setup(revision: revision, image: image))
    return record
  }

  private func received(_ record: LeaseRecord) -> LeaseEvent {
    .received(LeaseMessage(trade: sale.trade, record: record), from: renter.nodeID)
  }

  private func desk(at time: TimeSpan = 0) -> Desk {
    var desk = Desk(.provider, at: start + time)
    _ = desk.post(.workerConnected(running: [:]))
    return desk
  }

  @Test("after the free wait the lease starts with the provider's image, and gets its own once money runs")
  func freeWait() {
    var desk = desk(at: -10 * minute)
    #expect(desk.post(.settled(sale, kept: record(sale, image: "huge"))).images == ["huge"])
    #expect(desk.wait(until: start + 14 * minute).images == [])
    // Naming another image does not restart the wait.
    #expect(desk.post(received(record(sale, image: "larger", revision: 2))).images == ["larger"])
    #expect(desk.wait(until: start + 15 * minute).images == [""])
    #expect(desk.post(.worker(sale.trade, .prepared(makeGPUs(2)))).images == [""])
    #expect(desk.post(.worker(sale.trade, .prepared(makeGPUs(2)))).images == [])
    #expect(desk.prefetches.last == ["larger"])
    var checked = desk.disk
    checked.insert(sale.countersigned(at: desk.now, checked: desk.now))
    #expect(desk.post(received(checked)).images == ["larger"])
    #expect(desk.prefetches.last == ["larger"] && !desk.disk.hasEnd)
    _ = desk.post(.worker(sale.trade, .prepared(makeGPUs(2))))
    #expect(desk.prefetches.last == [])
  }

  @Test("an image that arrives in time is not replaced while the renter is awaited")
  func inTime() {
    var desk = desk()
    _ = desk.post(.settled(sale, kept: record(sale, image: "huge")))
    _ = desk.wait(until: start + 10 * minute)
    _ = desk.post(.worker(sale.trade, .prepared(makeGPUs(2))))
    #expect(desk.wait(until: start + 24 * minute).images == [] && !desk.disk.hasEnd)
  }

  @Test("a renter that changes the image before its check is not called absent during the download")
  func changeBeforeCheck() {
    var desk = desk()
    _ = desk.post(.sold(sale), .worker(sale.trade, .prepared(makeGPUs(2))))
    _ = desk.wait(until: start + minute)
    #expect(desk.post(received(record(sale, image: "huge", revision: 2))).images == ["huge"])
    #expect(desk.wait(until: start + 20 * minute).images == [""] && !desk.disk.hasEnd)
    _ = desk.post(.worker(sale.trade, .prepared(makeGPUs(2))))
    // Restarts of the container gain no further time.
    _ = desk.wait(until: start + 30 * minute)
    _ = desk.post(received(record(sale, image: "other", revision: 3)), .worker(sale.trade, .prepared(makeGPUs(2))))
    _ = desk.wait(until: start + 35 * minute)
    #expect(desk.disk.providerEndStatement?.end.reason == .renterAbsent)
  }

  @Test("a report that crosses a change of image does not make the lease ready")
  func crossing() {
    var desk = desk()
    _ = desk.post(.sold(sale), received(record(sale, image: "huge", revision: 2)))
    #expect(desk.post(.worker(sale.trade, .prepared(makeGPUs(2)))).images == ["huge"] && desk.disk.ready == nil)
    #expect(desk.post(.worker(sale.trade, .prepared(makeGPUs(2)))).images == [] && desk.disk.ready != nil)
  }

  @Test("the images of the next day's covered bookings are fetched, the soonest four, and again for a new worker")
  func prefetching() {
    var desk = desk()
    let bookings = [(9, "e"), (2, "a"), (3, "a"), (5, "c"), (4, "b"), (6, "d"), (30, "late"), (1, "")]
    let sales = bookings.map { makeSale(from: Int64($0.0) * 60 * minute, number: UInt64($0.0)) }
    for (sale, booking) in zip(sales, bookings) { _ = desk.post(.settled(sale, kept: record(sale, image: booking.1))) }
    #expect(desk.prefetches.first == [] && desk.prefetches.last == ["a", "b", "c", "d"])
    _ = desk.post(.givenUp(sales[4].trade, note: ""))
    #expect(desk.prefetches.last == ["a", "c", "d", "e"])
    let count = desk.prefetches.count
    _ = desk.post(.timer, .workerConnected(running: [:]))
    #expect(desk.prefetches.dropFirst(count) == [["a", "c", "d", "e"]])
    _ = desk.wait(until: start + 6 * 60 * minute)
    #expect(desk.prefetches.last == ["d", "e", "late"])
  }

  @Test("nothing is fetched for a booking until it is covered")
  func uncovered() {
    var desk = desk(at: -300 * minute)
    var notes = LeaseNotes()
    notes.mayLapse = true
    let partial = Cover(extent: .partial(runsOut: start + 5 * minute), earlyEntryMilliseconds: 0)
    _ = desk.post(.settled(sale, kept: record(sale, image: "huge"), notes: notes, cover: partial))
    #expect(desk.prefetches == [[]])
    _ = desk.post(.covered(sale.trade, .unlimited))
    #expect(desk.prefetches.last == ["huge"])
  }

  @Test("a renter keeps dialling its provider until that knows the image of a booking")
  func telling() {
    var desk = Desk(.renter, at: start - 300 * minute)
    _ = desk.post(.sold(sale))
    #expect(desk.core.uninformed == [])
    _ = desk.post(.setUp(sale.setup(image: "huge").setup))
    #expect(desk.core.uninformed == [provider.nodeID])
    _ = desk.post(.received(LeaseMessage(trade: sale.trade, record: desk.disk), from: provider.nodeID))
    #expect(desk.core.uninformed == [])
  }
}

@Suite("A renter and a long download")
struct RenterDownloadTests {
  /// Lets the provider report a download each minute, while the renter keeps trying to get in.
  private func download(_ pair: inout Pair, minutes: ClosedRange<Int64>, bytes: (Int64) -> Int64) {
    pair.step = minute
    for time in minutes {
      let download = ContainerProgress.Download(image: "huge", receivedBytes: bytes(time), seconds: time * 60)
      pair.post(.progressed(pair.sale.trade, ContainerProgress(download: download)), to: 1)
      if pair.objection == nil { pair.post(.entered(pair.sale.trade, .refused), to: 1) }
      pair.run(to: time)
    }
  }

  @Test("one that advances for hours is paid for, and the lease goes on")
  func advancing() throws {
    var pair = try Pair(minutes: 600)
    download(&pair, minutes: 1...200) { $0 * 100_000_000 }
    #expect(pair.state == .ready && pair.agreedMinutes == [200, 200] && !pair.desks[1].notes.lockouts.isOngoing)
  }

  @Test("one that stands still is paid for half an hour, also when the lease is then paused and ended")
  func stalled() throws {
    var pair = try Pair(minutes: 600)
    download(&pair, minutes: 1...200) { _ in 5 }
    #expect(pair.state.isOver && pair.agreedMinutes == [30, 30] && pair.objection == .overdueDownload)
  }

  @Test("one that trickles is paid for six hours, also when the provider interrupts its reports")
  func endless() throws {
    var pair = try Pair(minutes: 600)
    download(&pair, minutes: 1...300) { $0 }
    pair.post(.progressed(pair.sale.trade, ContainerProgress()), to: 1)
    download(&pair, minutes: 301...370) { $0 }
    #expect(pair.agreedMinutes == [360, 360] && pair.objection == .overdueDownload)
  }

  @Test("signing resumes when a stalled one continues")
  func resumed() throws {
    var pair = try Pair(minutes: 600)
    download(&pair, minutes: 1...60) { _ in 5 }
    #expect(pair.state == .paused)
    download(&pair, minutes: 61...62) { $0 }
    #expect(pair.state == .ready && pair.objection == nil)
  }

  @Test("a provider's figures and text are brought into range")
  func hostile() {
    let download = ContainerProgress.Download(
      image: String(repeating: "x", count: 999), receivedBytes: -1, seconds: .max)
    #expect(download.image.count <= 256 && download.receivedBytes == 0 && download.seconds < .max / 1000)
  }
}
