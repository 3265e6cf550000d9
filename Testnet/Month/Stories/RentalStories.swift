import Market
import NodeAPI
import NodeCrypto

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
    try await retrying {
      let cost = try await office.ask(LeaseDocument.self, "lease \(lease)").reading?.agreedMicros ?? 0
      try require(
        (28_700_000...28_900_000).contains(cost), "120 hours at 0.24 have cost \(Decimal.format(micros: cost))")
    }
  }
}

/// A rental is extended ten times over nine days, so that its node has forgotten the first lease when that name ends it.
struct ExtendedRentalStory: Story {
  let days: [Int] = Array(13...22)
  private let challenge: Challenge = Challenge()
  private var name: String = ""

  mutating func play(day: Int, in town: Town) async throws {
    let laptop = town.laptop
    if day == days.first {
      name = try await laptop.type("rent H100 --for 4h --provider \(town.garage.id) --yes --detach")
      try await challenge.solve(in: name, from: laptop)
      // More than a stranger's credit.
      try await laptop.pay(20_000_000, to: town.garage)
    }
    try await challenge.findAnswer(in: name, from: laptop)
    try await laptop.type("extend \(name) by 24h")
    guard day == days.last else { return }
    try await retrying { [name] in
      let text = try await laptop.type("lease \(name)")
      try require(text.contains("extended 10 times"), "the rental is not whole:\n\(text)")
    }
    let ended = try await laptop.type("end \(name)")
    try await retrying { [name] in try await Self.compareCosts(of: name, shownByEnd: ended, in: town) }
  }

  private static func compareCosts(of name: String, shownByEnd ended: String, in town: Town) async throws {
    let rows = try await exportedLeases(of: name, by: town.laptop)
    let micros = rows.compactMap(\.chargedMicros).reduce(0, +)
    try require(rows.count == 11 && rows.allSatisfy { $0.endedMs != nil }, "not all eleven leases have ended")
    try require(
      (25_900_000...26_000_000).contains(micros), "216 hours at 0.12 have cost \(Decimal.format(micros: micros))")

    let sold = try await exportedLeases(of: name, by: town.garage).compactMap(\.chargedMicros).reduce(0, +)
    try require(sold == micros, "the garage has exported \(sold) micro-units, and the laptop \(micros)")
    let trades = Set(rows.map(\.trade))
    let lines = try await town.laptop.ask(AccountHistoryDocument.self, "accounts \(town.garage.id)").lines
    let posted = -lines.filter { trades.contains($0.id) }.map(\.amountMicros).reduce(0, +)
    try require(posted == micros, "the account has \(posted) micro-units, and the export \(micros)")
    let cost = "\(CostText.format(micros: micros)) USD"
    for text in [ended, try await town.laptop.type("lease \(name)"), try await town.garage.type("lease \(name)")] {
      try require(text.contains(cost), "this does not say \(cost):\n\(text)")
    }
  }

  private static func exportedLeases(of name: String, by computer: Computer) async throws -> [TradeExport.Row] {
    let export = try NodeJSON.decode(TradeExport.self, from: await computer.type("export --format json").utf8)
    return export.trades.filter { $0.rental?.hasPrefix(name) == true }
  }
}

/// A rental with a budget stops by itself when it is forgotten, although its renter's node is off.
struct ForgottenRentalStory: Story {
  let days: [Int] = [12]

  func play(day: Int, in town: Town) async throws {
    let laptop = town.laptop
    let name = try await laptop.type("rent H100 --at-most 5 --stop-idle 1m --provider \(town.garage.id) --yes --detach")
    try await laptop.type("ssh \(name) true")
    try await laptop.pullPlug()
    try await retrying {
      // The provider looks once with each reading.
      try town.clock.skip(to: town.clock.now + 20_000)
      let text = try await town.garage.type("lease \(name)")
      try require(text.contains("ended because it was idle"), "it still runs:\n\(text)")
    }
    try await laptop.switchOn()
    try await laptop.waitUntilOnline()
    try await retrying {
      let lease = try await laptop.ask(LeaseDocument.self, "lease \(name)")
      try require(lease.isOver && lease.costMicros ?? .max < 50_000, "lease \(name) has not ended cheaply")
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
    try await retrying {
      for name in [mistake, forgotten] {
        let lease = try await laptop.ask(LeaseDocument.self, "lease \(name)")
        try require(lease.isOver && lease.costMicros ?? .max < 50_000, "lease \(name) has not ended cheaply")
      }
    }
    // The last save follows the end.
    try await retrying { try challenge.check(file: "\(laptop.data)/workspaces/notes/files/answer") }
  }
}

/// A workspace gets its disk back with its model, and still has its own files once the provider has dropped that disk.
struct KeptDiskStory: Story {
  private static let blobs: String = "/workspace/.cache/huggingface/hub/models--town--model/blobs"

  let days: [Int] = [8, 26]
  private let challenge: Challenge = Challenge()

  func play(day: Int, in town: Town) async throws {
    let laptop = town.laptop
    let rent = try await "rent H100 --for 1h --workspace art --provider \(town.garage.id) --yes --detach"
    let isFirstDay = day == days.first
    if isFirstDay {
      let first = try await laptop.type(rent)
      try await challenge.solve(in: first, from: laptop)
      try await laptop.type("ssh \(first)", "mkdir -p \(Self.blobs) && echo weights > \(Self.blobs)/1")
      try await laptop.type("workspace art stop")
    }
    let lease = try await laptop.type(rent)
    try await challenge.findAnswer(in: lease, from: laptop)
    let model = try await laptop.type("ssh \(lease)", "cat \(Self.blobs)/1 2> /dev/null || echo gone")
    try require(model.contains(isFirstDay ? "weights" : "gone"), "the machine says of the model: \(model)")
    try await laptop.type("workspace art stop")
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
    return try await retrying {
      guard let lease = try await ask([LeaseDocument].self, "leases").first(where: { $0.bid == bid }) else {
        throw MonthError("`\(line)` buys nothing")
      }
      return lease.id.hex
    }
  }
}
