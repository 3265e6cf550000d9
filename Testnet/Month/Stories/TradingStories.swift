import Foundation
import Market
import NodeAPI
import NodeProcesses

/// A trader books later hours at the console from a provider without a worker, confirms their delivery, and pays.
struct ForwardStory: Story {
  private static let gpuClass: String = "a100-sxm-80g"
  private static let totalMicros: Int64 = 2_000_000

  let days: [Int] = [10, 14]
  private var trade: String = ""

  mutating func play(day: Int, in town: Town) async throws {
    try await town.broker.waitUntilOnline()
    guard day == days.first else {
      return try await town.laptop.confirmAndPay(trade, Self.totalMicros, to: town.broker)
    }
    let start = "\(Month(of: town.clock.start))-12 08:00"
    try await town.broker.type("offer 4 \(Self.gpuClass) at 0.50 for 8h from \(start)")
    try await retrying {
      let curve = try await town.laptop.useConsole("curve \(Self.gpuClass)")
      try require(curve.contains("0.50"), "the curve does not show the broker's hours:\n\(curve)")
    }
    try await town.laptop.useConsole("bid 2 \(Self.gpuClass) at 0.60 for 2h from \(start)")
    trade = try await town.laptop.settledTrade(of: Self.gpuClass)
    for (computer, command) in [(town.laptop, "position"), (town.laptop, "news"), (town.broker, "calendar")] {
      try await retrying {
        let shown = try await computer.useConsole(command)
        try require(shown.contains(Self.gpuClass), "`\(command)` does not show the trade:\n\(shown)")
      }
    }
  }
}

/// The example market maker sells an hour with a token, and its quotes go when it dies.
struct MarketMakerStory: Story {
  private static let gpuClass: String = "a100-sxm-40g"
  /// The example offers 5 % above the fair price of 1.
  private static let priceMicros: Int64 = 1_050_000

  let days: [Int] = [23, 26]
  private var trade: String = ""

  mutating func play(day: Int, in town: Town) async throws {
    let (maker, buyer) = (town.broker, town.office)
    try await maker.waitUntilOnline()
    guard day == days.first else { return try await buyer.confirmAndPay(trade, Self.priceMicros, to: maker) }
    let program = try await startExample(on: maker)
    defer { program.send(SIGKILL) }
    try await waitForQuotes(count: 2, seenBy: buyer)
    try await buyer.useConsole(
      "bid 1 \(Self.gpuClass) at 1.10 for 1h from \(Month(of: town.clock.start))-\(day + 2) 00:00")
    trade = try await buyer.settledTrade(of: Self.gpuClass)
    try await retrying {
      let state = try String(contentsOfFile: "\(maker.project)/maker.json", encoding: .utf8)
      try require(state.contains(#""gpu_hours": -1"#), "the market maker has not counted its sale: \(state)")
    }
    program.send(SIGKILL)
    try await waitForQuotes(count: 0, seenBy: buyer)
  }

  private func startExample(on maker: Computer) async throws -> ChildProcess {
    let token = try await maker.type("token create --name maker --spend 20/day --sell 10 --at-least 0.80")
    let root = LocalChain.root
    let python = ["env", "P2PNODE_TOKEN=\(token)", "PYTHONPATH=\(root)/Packaging/python", LocalChain.python, "-B"]
    let example = ["\(root)/Examples/market_maker.py", Self.gpuClass, "1", "maker.json"]
    return try maker.start(python + example, writingTo: "\(maker.home)/maker")
  }

  private func waitForQuotes(count: Int, seenBy computer: Computer) async throws {
    try await retrying {
      let book = try await computer.ask([OrderDocument].self, "orders all \(Self.gpuClass)")
      try require(book.count == count, "the \(computer.name) sees \(book.count) quotes instead of \(count)")
    }
  }
}

extension Computer {
  /// Types a line into the console, and returns the answer.
  @discardableResult
  fileprivate func useConsole(_ line: String) async throws -> String {
    try await run(["sh", "-c", #"echo "$1" | "$0" console --stop-on-error"#, program, line])
  }

  /// The id of its trade in a class, once that has settled.
  fileprivate func settledTrade(of gpuClass: String) async throws -> String {
    try await retrying {
      let trades = try await ask([TradeDocument].self, "trades")
      guard let trade = trades.first(where: { $0.gpuClass == gpuClass && $0.state == .settled }) else {
        throw MonthError("the \(name) has bought no \(gpuClass)")
      }
      return trade.id.hex
    }
  }

  /// Hours that were delivered by hand become a debt of their full price, and paying clears it.
  fileprivate func confirmAndPay(_ trade: String, _ totalMicros: Int64, to provider: Computer) async throws {
    try await retrying { try await type("confirm \(trade)") }
    let debt = try await agreedDebt(to: provider)
    try require(debt == totalMicros, "the \(name) owes \(debt) micro-units instead of \(totalMicros)")
    try await pay(debt, to: provider)
    let remainder = try await agreedDebt(to: provider)
    try require(remainder == 0, "the \(name) has paid, and still owes \(remainder) micro-units")
  }
}
