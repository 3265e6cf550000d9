import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto

/// A provider with a ``StandInWorker`` and its main renter, which have traded for twelve months.
final class BusyYear {
  private static let months: Int = 12
  private static let hourMs: TimeSpan = 3_600_000
  private static let dayMs: TimeSpan = 24 * hourMs
  private static let monthMs: TimeSpan = 30 * dayMs
  /// A booking that is ended leaves a charge only if it was held for a while.
  private static let heldMs: TimeSpan = hourMs
  private static let simultaneousRequests: Int = 32
  private static let simultaneousCustomers: Int = 10
  /// So many open orders share an hour.
  private static let ordersPerHour: Int = 4
  /// The open offers and bids are too far apart to trade.
  private static let offerMicros: Int64 = 3_000_000
  private static let bidMicros: Int64 = 100

  let provider: Subject
  let renter: Subject
  let worker: StandInWorker
  private let name: String
  private let laboratory: Laboratory
  private var address: String = ""
  /// By how much the nodes' clocks are ahead.
  private var clockOffsetMs: TimeSpan = 0

  init(_ size: YearSize, in laboratory: Laboratory) async throws {
    self.laboratory = laboratory
    name = "\(size.trades)"
    let socket = laboratory.path("worker\(name).sock")
    worker = try await StandInWorker(path: socket, gpus: Int(CheapOrders.offer.gpus))
    provider = try laboratory.subject("provider\(name)")
    renter = try laboratory.subject("renter\(name)")
    try provider.configure("worker: \(socket)\nrenters: 1000\ncredit: {early_end: window, strangers: 10000}")

    // They come first, while the market is quick to join.
    laboratory.tell("\(size.trades) trades: \(size.customers) customers")
    try await serve((0..<size.customers).map { try laboratory.subject("customer\(name)-\($0)") })
    for month in 1...Self.months {
      laboratory.tell("\(size.trades) trades: month \(month)")
      clockOffsetMs = Int64(month - Self.months) * Self.monthMs - Self.heldMs
      try await start()
      let count = size.trades * month / Self.months - size.trades * (month - 1) / Self.months
      try await selling { try await book(count, by: [renter]) }
      try await stop()

      clockOffsetMs += Self.heldMs
      try await start()
      try await endLeases(of: [renter])
      if month == Self.months { try await placeOpenOrders(size.openOrders) }
      try await stop()
    }
  }

  private func serve(_ customers: [Subject]) async throws {
    clockOffsetMs = -Int64(Self.months) * Self.monthMs
    try await launchProvider()
    try await selling { try await visit(customers) { try await book(1, by: $0) } }
    try await provider.stop()

    clockOffsetMs += Self.heldMs
    try await launchProvider()
    try await visit(customers, endLeases)
    try await provider.stop()
  }

  private func launchProvider() async throws {
    provider.environment = try clockEnvironment()
    address = try await provider.launch()
  }

  func start() async throws {
    // The provider waits for a peer before it runs.
    try await launchProvider()
    renter.environment = try clockEnvironment()
    try await renter.start(peers: [address])
    try await provider.waitUntilRunning()
  }

  func stop() async throws {
    for subject in [renter, provider] { try await subject.stop() }
  }

  /// Has the library `faults` set a process's clock.
  private func clockEnvironment() throws -> [String: String] {
    guard clockOffsetMs != 0 else { return [:] }
    let folder = laboratory.path("clock\(clockOffsetMs)")
    if !FileManager.default.fileExists(atPath: folder) {
      try FileManager.default.createDirectory(atPath: "\(folder)/disk", withIntermediateDirectories: true)
      // The offset is the first field of the library's `control`, and the rest of the page reads as zeros.
      try withUnsafeBytes(of: clockOffsetMs) { Data($0) }.write(to: URL(fileURLWithPath: "\(folder)/control"))
    }
    return [
      "LD_PRELOAD": Options.sibling("libfaults.so"), "P2PFAULTS_ROOT": "\(folder)/disk", "P2PFAULTS_STATE": folder,
    ]
  }

  private func order(_ order: OrderRequest, inDays days: Int64, hours: Int64 = 0) -> OrderRequest {
    var order = order
    let startMs = Timestamp(Date()) + clockOffsetMs + days * Self.dayMs + hours * Self.hourMs
    order.startMs = startMs.roundedDown(to: Self.hourMs)
    order.endMs = order.withinMs.map { startMs + $0 }
    order.withinMs = nil
    return order
  }

  /// Sells tomorrow during `body`. A lease that ends while the offer is open would leave an offer behind.
  private func selling(_ body: () async throws -> Void) async throws {
    try await provider.waitUntilRunning()
    var offer = order(CheapOrders.offer, inDays: 1)
    offer.durationMs = Self.dayMs
    _ = try await provider.client.place(offer)
    try await body()
    _ = try await provider.client.call(API.cancelOrders, body: CancelRequest())
  }

  /// Runs a few customers' nodes at a time.
  private func visit(_ customers: [Subject], _ body: ([Subject]) async throws -> Void) async throws {
    for start in stride(from: 0, to: customers.count, by: Self.simultaneousCustomers) {
      let some = Array(customers[start...].prefix(Self.simultaneousCustomers))
      for customer in some {
        customer.environment = try clockEnvironment()
        try await customer.launch(peers: [address])
      }
      for customer in some { try await customer.waitUntilRunning() }
      try await body(some)
      for customer in some { await customer.kill() }
    }
  }

  private func openLeases(of buyer: Subject) async throws -> [String] {
    try await buyer.client.leases().filter { !$0.isOver }.map(\.id.hex)
  }

  private func book(_ count: Int, by buyers: [Subject]) async throws {
    for buyer in buyers { try await buyer.place(order(CheapOrders.bid, inDays: 1), times: count) }
    for buyer in buyers {
      try await buyer.poll("it has \(count) leases", every: .milliseconds(50)) {
        try await openLeases(of: buyer).count == count ? () : nil
      }
    }
  }

  /// Waits until both sides have signed what the leases cost.
  private func endLeases(of buyers: [Subject]) async throws {
    var ended: [String] = []
    for buyer in buyers {
      let leases = try await openLeases(of: buyer)
      try await forEach(leases) { [client = buyer.client] in
        _ = try await client.call(API.endLease, $0, body: LeaseNote(note: nil))
      }
      ended += leases
    }
    for id in ended { try await provider.waitForAgreedReading(of: id) }
  }

  private func placeOpenOrders(_ count: Int) async throws {
    for (subject, side, micros) in [
      (provider, OrderDocument.Side.offer, Self.offerMicros), (renter, .bid, Self.bidMicros),
    ] {
      var request = OrderRequest(side: side, gpuClasses: [Laboratory.classes[0]], gpus: 1, priceMicros: micros)
      request.durationMs = Self.hourMs
      let orders = (0..<count).map { order(request, inDays: 3, hours: Int64($0 / Self.ordersPerHour)) }
      try await forEach(orders) { [client = subject.client] in _ = try await client.place($0) }
    }
  }

  private func forEach<Item: Sendable>(_ items: [Item], _ body: @escaping @Sendable (Item) async throws -> Void)
    async throws
  {
    try await withThrowingTaskGroup(of: Void.self) { group in
      for (number, item) in items.enumerated() {
        if number >= Self.simultaneousRequests { try await group.next() }
        group.addTask { try await body(item) }
      }
      try await group.waitForAll()
    }
  }
}
