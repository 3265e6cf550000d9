/// What a further order of another node costs, as the book grows. The floor is its cost in the smallest book.
struct GrowingWorkload {
  private static let mostOperations: Int = 256
  private static let allowedRatio: Double = 1.25

  private let scale: Scale

  init(_ scale: Scale) { self.scale = scale }

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    let kinds = [
      (name: "entries", orders: scale.ingestedEntries, operations: 1),
      (name: "operations", orders: scale.ingestedOperations, operations: Self.mostOperations),
    ]
    var floors: [String: Double] = [:]
    var rows: [Row] = []
    for live in scale.growthSizes {
      laboratory.tell("a book of \(live) orders")
      let subject = try laboratory.subject("live\(live)")
      try subject.trustNewKeys()
      let address = try await subject.start()
      let book = SignedFeeds(orders: live, operations: Self.mostOperations, in: laboratory)
      try await subject.ingest(book, at: address, in: laboratory)
      for kind in kinds {
        try await Subject.waitUntilIdle([subject])
        let feeds = SignedFeeds(orders: kind.orders, operations: kind.operations, in: laboratory)
        let cost = try await subject.ingest(feeds, at: address, in: laboratory) * 1e6 / Double(feeds.orderCount)
        let floor = floors[kind.name] ?? cost
        floors[kind.name] = floor
        rows.append(Row("growth/\(kind.name)/\(live)", cost, "us", floor: floor, goal: .atMost(Self.allowedRatio)))
      }
      await subject.kill()
    }
    return rows
  }
}
