import Foundation
import Market
import NodeAPI
import NodeConsole
import Testing

@testable import APIFixtures

@Suite("Orders as people type them")
struct TypedOrderTests {
  @Test(
    "each of these is the same offer",
    arguments: [
      "sell 8 h100-sxm-80g at 2.10 for 12 hours", "offer 8x h100-sxm-80g at 2.10$ for 12hrs",
      "offer 8 × h100-sxm-80g at 2,10 $ for 12 h", "offer 8 h100-sxm-80g for 0.5 day at 2.10",
      "sell 8xh100-sxm-80g @ $2.10/hr for 12h", "offer 8 “h100–sxm–80g” at 2.10 for 11 Hours 60 min",
      "offer 8 h100-sxm-80g at 2.10 for 11,5h 30m",
    ])
  func offers(line: String) throws { #expect(try parse(line) == parse("offer 8 h100-sxm-80g at 2.10 for 12h")) }

  @Test(
    "a time may be several words, with a clause behind it",
    arguments: [
      ("2036-12-19 09:00", "2036-12-19T09:00"), ("2036-12-19 9 PM", "2036-12-19T21:00"), ("12am", "00:00"),
      ("12:30 pm", "12:30"), ("+2 hours", "+2h"),
    ])
  func times(typed: String, plain: String) throws {
    #expect(try parse("buy 1 any from \(typed) at 2 for 1.5h") == parse("bid 1 any at 2 for 90m from \(plain)"))
  }

  @Test(
    "a bid with a start is for exactly those hours",
    arguments: [
      "from tue for 4d", "from tue until sat", "from tue through fri", "tue through fri", "from 24 Nov until 28 Nov",
    ])
  func exact(hours: String) throws {
    let bid = try order("bid 8 any at 2 \(hours)")
    let start = noon + 12 * hour
    #expect(bid.startMs == start)
    let fourDays = 96 * hour
    let windowMs: TimeSpan? = bid.withinMs ?? bid.endMs.map { $0 - start }
    #expect(windowMs == fourDays)
    #expect([nil, fourDays].contains(bid.durationMs))
  }

  @Test("only within and by let the start move")
  func flexible() throws {
    #expect(try order("bid 1 any at 2 for 2h from tue within 1d").withinMs == 24 * hour)
    #expect(try order("bid 1 any at 2 for 2h from tue by wed").endMs == noon + 36 * hour)
  }

  @Test(
    "what is ambiguous gets a message with the readings",
    arguments: [
      ("for 1h from next tue 9am", ["Tue 24 Nov 09:00", "Tue 1 Dec 09:00"]),
      ("from tue to fri", ["until fri", "through fri"]),
      ("for 1h from 11:30", ["now", "Tue 24 Nov 11:30"]),
    ])
  func ambiguous(clauses: String, readings: [String]) {
    let text = message("bid 1 any at 2 \(clauses)")
    #expect(readings.allSatisfy(text.contains), "\(text)")
  }

  @Test("tomorrow is the next day of the calendar, also when the clocks change tonight")
  func tomorrow() throws {
    let calendar = LocalCalendar(timeZone: try #require(TimeZone(identifier: "Europe/Berlin")))
    func moment(_ text: String, now: Timestamp = .zero) throws -> Timestamp {
      try #require(try TimeExpression(text)?.resolve(as: .start, now: now, calendar: calendar))
    }
    for now in ["2027-03-27 01:00", "2027-03-27 23:30"] {
      #expect(try moment("tomorrow 9am", now: moment(now)) == moment("2027-03-28T07:00Z"))
    }
  }

  @Test(
    "what could be mistaken is refused",
    arguments: [
      "at 2,100 for 1h", "at 2 for 1 2h", "at 2 for 5ms", "at 2 for 1 month", "at 2 for 1h at 3", "for 1h",
      "at 2 for 1h from 13pm", "at 2 for 1M",
    ])
  func refused(clauses: String) { #expect(throws: CommandError.self) { try parse("offer 8 h100-sxm-80g " + clauses) } }

  @Test(
    "a wrong price in a request is named as the API names it",
    arguments: [
      (#","price_micros":2.10"#, "price_micros: 2.1; allowed: a whole number of millionths, such as 2100000 for 2.10"),
      (#","price_micros":"2""#, "price_micros has the wrong type; expected a whole number"),
      ("", #"the document is missing the field "price_micros""#),
    ])
  func request(field: String, words: String) {
    let body = #"{"side":"bid","gpu_classes":["any"],"gpus":1"# + field + "}"
    let error = #expect(throws: NodeJSONError.self) { try NodeJSON.decodeStrictly(OrderRequest.self, from: body.utf8) }
    #expect(error?.description == words)
  }
}
