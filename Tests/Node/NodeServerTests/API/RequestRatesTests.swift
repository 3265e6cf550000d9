import Market
import Synchronization
import Testing

@testable import NodeServer

@Suite("The rates of requests")
struct RequestRatesTests {
  private final class Clock: Sendable { let milliseconds = Mutex<Int64>(0) }

  private let clock = Clock()

  private func rates() -> RequestRates {
    RequestRates { [clock] in Timestamp(milliseconds: clock.milliseconds.withLock { $0 }) }
  }

  @Test("a token has a burst and then its rate, and takes nothing from another")
  func requests() throws {
    let rates = rates()
    func admitted(of count: Int) -> Int { (0..<count).count { _ in (try? rates.admitRequest(of: "a")) != nil } }
    #expect(admitted(of: 21_000) == 20_000)
    let refusal = #expect(throws: Problem.self) { try rates.admitRequest(of: "a") }
    #expect(refusal?.status == .tooManyRequests && refusal?.headers[.retryAfter] == "1")
    try rates.admitRequest(of: "b")
    clock.milliseconds.withLock { $0 = 1000 }
    #expect(admitted(of: 2000) == 1000)
  }

  @Test("failed logins are refused beyond their rate, and never block a token")
  func failures() throws {
    let rates = rates()
    let statuses = (0..<1001).map { _ in rates.answer(toFailedLogin: .unauthorized).status }
    #expect(statuses.suffix(2) == [.unauthorized, .tooManyRequests])
    try rates.admitRequest(of: "a")
  }
}
