import Foundation
import Market
import NodeAPI
import NodeCrypto

/// A renter's node rests for a week, gets an invoice meanwhile, and then rents the cheapest machine that works.
struct RestStory: Story {
  private enum Day: Int, CaseIterable {
    case rental = 25
    case rest = 26
    case invoice = 32
    case arrival = 33
    case comeback = 34
  }

  let days: [Int] = Day.allCases.map(\.rawValue)
  private var restingSinceMs: Timestamp?

  mutating func play(day: Int, in town: Town) async throws {
    let student = town.student
    switch Day(rawValue: day) {
    case .rental:
      try await student.waitUntilOnline()
      let lease = try await student.type("rent H100 --for 1h --provider \(town.garage.id) --yes --detach")
      try await Challenge().solve(in: lease, from: student)
      // Long enough to be worth an invoice.
      try await retrying {
        try town.clock.skip(to: town.clock.now + TownClock.minute)
        let cost = try await student.ask(LeaseDocument.self, "lease \(lease)").reading?.agreedMicros ?? 0
        try require(cost >= 20_000, "lease \(lease) has cost only \(cost) micro-units")
      }
      try await student.type("end \(lease)")
      _ = try await student.agreedDebt(to: town.garage)
    case .rest:
      // If the night began before the node had noticed the end of its lease, its idle time only starts now.
      restingSinceMs = try await retrying {
        try town.clock.skip(to: town.clock.now + TownClock.minute)
        return try await Self.startOfRest(of: student)
      }
    case .invoice: try await town.garage.type("invoices issue \(student.id) \(Month(of: town.clock.start))")
    case .arrival:
      try await retrying {
        let invoices = try await student.ask([SalesInvoiceDocument].self, "invoices")
        try require(invoices.count == 1, "the student has \(invoices.count) invoices")
        let log = try String(contentsOfFile: "\(student.data).log", encoding: .utf8)
        try require(log.contains("has sent you invoice"), "the student is not told of the invoice")
      }
    case .comeback:
      try require(await Self.startOfRest(of: student) == restingSinceMs, "the student's node has woken during the week")
      try await rentCheapest(in: town)
    case nil: break
    }
  }

  private func rentCheapest(in town: Town) async throws {
    try await town.gamer.switchOn()
    try await town.gamer.waitUntilOnline()
    let gamer = try await town.gamer.id
    try await retrying {
      let quote = try await town.office.ask(QuoteDocument.self, "quote 1 h100-sxm-80g for 1h")
      try require(quote.soonest.pieces.first?.provider.hex == gamer, "the gamer's machine is not free")
    }
    let student = town.student
    let name = try await town.withCrowd { try await student.type("rent H100 --for 1h --yes --detach") }
    let provider = try await student.ask(LeaseDocument.self, "lease \(name)").counterparty
    try require(provider.hex == gamer, "the student has not rented the cheapest machine, but that of \(provider)")
    try await Challenge().solve(in: name, from: student)
    try await student.type("end \(name)")
  }

  private static func startOfRest(of computer: Computer) async throws -> Timestamp {
    let rest = try await computer.ask(StatusDocument.self, "status").rest
    guard let sinceMs = rest?.sinceMs else {
      throw MonthError("the \(computer.name)'s node stays awake for: \(rest?.awakeFor?.rawValue ?? "nothing")")
    }
    return sinceMs
  }
}
