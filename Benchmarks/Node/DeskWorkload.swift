import Foundation
import Market
import NodeAPI
import NodeProcesses

/// A desk on a node with a large book: how soon it shows a fill, and what it costs while nothing happens.
struct DeskWorkload {
  /// The offers' owners send no heartbeats, and would otherwise be left out of the curve as silent.
  static let timing: Laboratory.Timing = Laboratory.Timing(tickMilliseconds: 3_600_000)
  /// The last offers end just before the 90 days are over.
  private static let startSlots: Int64 = 88 * 24 * 60
  /// Each trade has its own number of GPUs, by which its line is found.
  private static let mostTrades: Int = 60
  private static let operationsPerEntry: Int = 256

  private let offers: Int
  private let trades: Int64
  private let idleSeconds: Int64

  init(_ scale: Scale) {
    offers = scale.rectangleOffers
    trades = Int64(min(Self.mostTrades, scale.settledTrades))
    idleSeconds = scale.idleSeconds
  }

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    let provider = try laboratory.subject("provider")
    let renter = try laboratory.subject("renter")
    for subject in [provider, renter] { try subject.trustNewKeys() }
    let address = try await renter.start(peers: [try await provider.start()])
    let feeds = SignedFeeds(
      orders: offers, operations: Self.operationsPerEntry, startSlots: Self.startSlots, in: laboratory)
    try await renter.ingest(feeds, at: address, in: laboratory)
    var offer = OrderRequest(side: .offer, gpuClasses: [Laboratory.classes[1]], gpus: 64, priceMicros: 2_000_000)
    offer.durationMs = 600 * 3_600_000
    _ = try await provider.client.place(offer)
    for subject in [provider, renter] {
      try await subject.wait("it has all offers") { $0.orders == feeds.orderCount + 1 ? () : nil }
    }

    laboratory.tell("watching an idle node for \(idleSeconds) s, without and with a desk")
    let withoutDesk = try await percentOfCore(of: [renter.identifier])
    let desk = try DeskTerminal(of: renter, program: laboratory.binary)
    defer { desk.close() }
    try desk.wait(for: "LATEST TRADES")
    let withDesk = try await percentOfCore(of: [renter.identifier, desk.process.identifier])

    laboratory.tell("\(trades) trades, one at a time")
    let buyer = try TimedBuyer(renter, from: provider, in: laboratory)
    var receipts = Series()
    var fills = Series()
    for gpus in 1...trades {
      try desk.waitUntilStill()
      var bid = OrderRequest(side: .bid, gpuClasses: offer.gpuClasses, gpus: gpus, priceMicros: 3_000_000)
      bid.durationMs = 3_600_000
      bid.withinMs = 590 * 3_600_000
      let span = try buyer.buy(bid)
      try desk.wait(for: "\(gpus) h200 2.00")
      fills.append((ContinuousClock.now - span.lowerBound).seconds * 1000)
      receipts.append((span.upperBound - span.lowerBound).seconds * 1000)
      try await buyer.waitUntilIdle()
    }
    return [
      Row("desk/fill", fills.median, "ms", floor: receipts.median, goal: .atMost(2)),
      Row("desk/processor", withDesk, "% of core", floor: withoutDesk),
    ]
  }

  private func percentOfCore(of processes: [Int32]) async throws -> Double {
    func seconds() throws -> Double { try processes.map { try ProcessUse($0).processorSeconds }.reduce(0, +) }
    let before = try seconds()
    let span = try await ContinuousClock().measure { try await Task.sleep(for: .seconds(idleSeconds)) }
    return try 100 * (seconds() - before) / span.seconds
  }
}

/// `p2pnode desk` on a pseudo-terminal of 80 by 24.
private struct DeskTerminal {
  private static let timeoutMs: Int32 = 60_000
  private static let stillMs: Int32 = 300

  let process: ChildProcess
  private let screen: FileHandle

  init(of node: Subject, program: String) throws {
    var size = winsize(ws_row: 24, ws_col: 80, ws_xpixel: 0, ws_ypixel: 0)
    var ours: Int32 = 0
    var theirs: Int32 = 0
    try NodeBenchmarkError.check("openpty", openpty(&ours, &theirs, nil, nil, &size))
    screen = FileHandle(fileDescriptor: ours, closeOnDealloc: true)
    process = try ChildProcess(
      executable: program, arguments: ["desk", "--data", node.directory],
      environment: ["TERM": "xterm-256color", "LC_ALL": "C.UTF-8", "HOME": node.directory],
      input: .file("/proc/self/fd/\(theirs)"), output: FileHandle(fileDescriptor: theirs, closeOnDealloc: true))
  }

  func wait(for text: String) throws {
    var drawn = ""
    while !drawn.contains(text) {
      guard let more = try read(withinMs: Self.timeoutMs) else {
        throw NodeBenchmarkError.timeout(what: "the desk shows \"\(text)\"", log: drawn)
      }
      drawn += more
    }
  }

  func waitUntilStill() throws { while try read(withinMs: Self.stillMs) != nil {} }

  func close() { process.send(SIGKILL) }

  private func read(withinMs timeoutMs: Int32) throws -> String? {
    var request = pollfd(fd: screen.fileDescriptor, events: Int16(POLLIN), revents: 0)
    guard try NodeBenchmarkError.check("poll", poll(&request, 1, timeoutMs)) > 0 else { return nil }
    var bytes = [UInt8](repeating: 0, count: 65_536)
    let count = try NodeBenchmarkError.check("read", Glibc.read(screen.fileDescriptor, &bytes, bytes.count))
    return String(decoding: bytes[..<count], as: UTF8.self)
  }
}
