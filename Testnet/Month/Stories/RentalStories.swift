import Market
import NodeAPI

/// A relayed rental keeps its shell and its files for five days.
struct LongRentalStory: Story {
  let days: [Int] = Array(2...7)
  private let challenge = Challenge()
  private var lease: String = ""

  mutating func play(day: Int, in town: Town) async throws {
    let office = town.office
    guard day != days.first else {
      // The gamer's only GPU would not stay on for so long.
      lease = try await office.type("rent H100:2 --for 121h --yes --detach")
      try await challenge.solve(in: lease, from: office)
      // More than a stranger's credit.
      return try await office.pay(20_000_000, to: town.garage)
    }
    try await challenge.findAnswer(in: lease, from: office)
    guard day == days.last else { return }
    try await office.type("end \(lease)")
    try await patiently {
      let cost = try await office.ask(LeaseDocument.self, "lease \(lease)").reading?.agreedMicros ?? 0
      try require(
        (28_700_000...28_900_000).contains(cost), "120 hours at 0.24 have cost \(Decimal.format(micros: cost))")
    }
  }
}

/// Hours that were booked three weeks ahead give a shell.
struct BookingStory: Story {
  let days: [Int] = [3, 24]
  private var lease: String = ""

  mutating func play(day: Int, in town: Town) async throws {
    guard day == days.first else {
      try await Challenge().solve(in: lease, from: town.laptop)
      try await town.laptop.type("end \(lease)")
      return
    }
    let start = "\(Month(of: town.clock.start))-\(days[1]) 08:00"
    lease = try await town.laptop.buy("bid 1 h100-sxm-80g at 0.12 for 2h from \(start) providers \(town.garage.id)")
  }
}

/// A typed bid passes over the providers that are off.
struct BidStory: Story {
  let days: [Int] = [9, 27]

  func play(day: Int, in town: Town) async throws {
    let lease = try await town.withCrowd(hasManual: false) {
      try await town.laptop.buy("bid 1 h100-sxm-80g at 0.12 for 1h")
    }
    try await Challenge().solve(in: lease, from: town.laptop)
    try await town.laptop.type("end \(lease)")
  }
}

/// A rental that is ended at once costs only its seconds, and one that is forgotten saves its files and stops.
struct EndingStory: Story {
  let days: [Int] = [11]

  func play(day: Int, in town: Town) async throws {
    let laptop = town.laptop
    let mistake = try await laptop.type("rent H100:4 --for 4h --yes --detach")
    try await laptop.type("end \(mistake)")
    let forgotten = try await laptop.type("rent H100:4 --for 4h --stop-idle 1m --workspace notes --yes --detach")
    let challenge = Challenge()
    try await challenge.solve(in: forgotten, from: laptop)
    try await patiently {
      for name in [mistake, forgotten] {
        let lease = try await laptop.ask(LeaseDocument.self, "lease \(name)")
        try require(lease.isOver && lease.costMicros ?? .max < 50_000, "lease \(name) has not ended cheaply")
      }
    }
    try challenge.check(file: "\(laptop.data)/workspaces/notes/files/answer")
  }
}

/// Files follow their owner from one rental to the next, weeks apart.
struct WorkspaceStory: Story {
  let days: [Int] = [1, 16, 34]
  private let challenge = Challenge()

  func play(day: Int, in town: Town) async throws {
    let laptop = town.laptop
    let lease = try await town.withCrowd {
      try await laptop.type("rent H100 --for 1h --workspace thesis --yes --detach")
    }
    if day == days.first { try await challenge.solve(in: lease, from: laptop) }
    try await challenge.findAnswer(in: lease, from: laptop)
    try await laptop.type("workspace thesis stop")
    try challenge.check(file: "\(laptop.data)/workspaces/thesis/files/answer")
  }
}

extension Computer {
  /// Types a bid, and returns its lease.
  fileprivate func buy(_ line: String) async throws -> String {
    let bid = try await ask(OrderDocument.self, line).id
    return try await patiently {
      guard let lease = try await ask([LeaseDocument].self, "leases").first(where: { $0.bid == bid }) else {
        throw MonthError("`\(line)` buys nothing")
      }
      return lease.id
    }
  }
}
