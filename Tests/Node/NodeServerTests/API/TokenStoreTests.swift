import Files
import Foundation
import Market
import NodeAPI
import Testing

@testable import NodeServer

@Suite("What API tokens have spent")
struct TokenStoreTests {
  private let directory: SettingsDirectory
  private let rules = TokenDocument(name: "agent", spendMicros: 100, leftMicros: 100)

  init() throws { directory = try SettingsDirectory() }

  private func file(_ name: String) -> URL { URL(fileURLWithPath: "\(directory.path)/\(name)") }

  private func bid(_ number: Int, micros: Int64) -> TokenOrderLog.Record {
    let bid = TokenOrder(
      ticket: "ticket", timeMs: Timestamp(milliseconds: Int64(number)), micros: micros, order: "order-\(number)")
    return TokenOrderLog.Record(token: rules.name, number: number, order: bid)
  }

  private func storeWithToken() throws -> TokenStore {
    var store = try TokenStore(directory: directory.path)
    try store.save(TokenStore.Token(rules: rules, hash: "hash"))
    return store
  }

  private func remainingAfterRestart() throws -> Int64 {
    var store = try TokenStore(directory: directory.path)
    return Int64(store.remaining(of: rules, nowMs: 1000).micros)
  }

  @Test("bids outlive a restart and leave tokens.json as it is")
  func restart() throws {
    var store = try storeWithToken()
    let before = try Data(contentsOf: file("tokens.json"))
    try store.save([bid(0, micros: 30)])
    try store.save([bid(0, micros: 10), bid(1, micros: 5)])
    #expect(try Data(contentsOf: file("tokens.json")) == before)
    #expect(try remainingAfterRestart() == 85)
    #expect(try TokenStore(directory: directory.path).owners == ["order-0": "agent", "order-1": "agent"])
  }

  @Test("the bids in the tokens.json of the first release still count, and can be decided")
  func firstRelease() throws {
    let text = """
      [{"bids":[{"is_decided":true,"micros":20,"order":"order-0","ticket":"a","time_ms":0},\
      {"is_decided":false,"micros":50,"order":"order-1","ticket":"b","time_ms":1}],"hash":"hash",\
      "rules":{"left_micros":100,"name":"agent","spend_micros":100}}]
      """
    try Data(text.utf8).write(to: file("tokens.json"))
    #expect(try remainingAfterRestart() == 30)
    var store = try TokenStore(directory: directory.path)
    #expect(store.undecidedOrders(of: "agent").map(\.number) == [1])
    try store.save([bid(1, micros: 40), bid(2, micros: 1)])
    try store.save(TokenStore.Token(rules: TokenDocument(name: "other", spendMicros: 1, leftMicros: 1), hash: "other"))
    #expect(try remainingAfterRestart() == 39)
  }

  @Test("a line that a crash has cut off is dropped, and a damaged one stops the start")
  func cutOff() throws {
    var store = try storeWithToken()
    try store.save([bid(0, micros: 30)])
    let log = file("token-bids.jsonl")
    try (Data(contentsOf: log) + Data("{\"bid\":{\"mic".utf8)).write(to: log)
    store = try TokenStore(directory: directory.path)
    try store.save([bid(1, micros: 5)])
    #expect(try remainingAfterRestart() == 65)

    let lines = try String(contentsOf: log, encoding: .utf8).split(separator: "\n")
    for damaged in ["", "{", "{\n", lines[1] + "\n"] {
      try Data(damaged.utf8).write(to: log)
      #expect(throws: FileError.self) { try TokenStore(directory: directory.path) }
    }
  }

  @Test("a bid that cannot be written does not count")
  func failedWrite() throws {
    var store = try storeWithToken()
    try store.save([bid(0, micros: 30)])
    try FileManager.default.removeItem(at: file("token-bids.jsonl"))
    #expect(throws: FileError.self) { try store.save([bid(1, micros: 5)]) }
    #expect(store.remaining(of: rules, nowMs: 1000).micros == 70)
  }

  @Test("the running total equals the sum over the period, as bids change and the period moves either way")
  func runningTotal() {
    var generator = SplitMix64(seed: 1)
    var budget = TokenBudget()
    for step in 0..<500 {
      let count = budget.orders.count
      let number = step.isMultiple(of: 2) ? count : Int.random(in: 0..<count, using: &generator)
      var order = bid(number, micros: .random(in: 0...9, using: &generator)).order
      if step.isMultiple(of: 7) { order.lastTradeMs = order.timeMs + .random(in: 0...40, using: &generator) }
      budget.set(order, number: number)
      let sinceMs = Timestamp(milliseconds: Int64(budget.orders.count) - .random(in: 0...30, using: &generator))
      let spent = budget.orders.filter { $0.lastTradeMs ?? $0.timeMs > sinceMs }.reduce(0) { $0 + $1.micros }
      #expect(
        budget.remaining(of: TokenUsage(micros: 100), sinceMs: sinceMs) == TokenUsage(micros: max(0, 100 - spent)))
    }
  }
}
