import Foundation
import Market
import NodeAPI
import NodeConsole
import Testing

@Suite("Orders as people type them")
struct TypedOrderTests {
  @Test(
    "each of these is the same offer",
    arguments: [
      "sell 8 h100-sxm-80g at 2.10 for 12 hours", "offer 8x h100-sxm-80g at 2.10$ for 12hrs",
      "offer 8 × h100-sxm-80g at 2,10 $ for 12 h", "offer 8 h100-sxm-80g for 0.5 day at 2.10",
      "offer 8 “h100–sxm–80g” at 2.10 for 11 Hours 60 min", "offer 8 h100-sxm-80g at 2.10 for 11,5h 30m",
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

  @Test("tomorrow is the next day of the calendar, also when the clocks change tonight")
  func tomorrow() throws {
    let calendar = LocalCalendar(timeZone: try #require(TimeZone(identifier: "Europe/Berlin")))
    func moment(_ text: String, now: Timestamp = .zero) throws -> Timestamp {
      try #require(TimeExpression(text, calendar: calendar)?.resolve(now: now, after: now, calendar: calendar))
    }
    for now in ["2027-03-27 01:00", "2027-03-27 23:30"] {
      #expect(try moment("tomorrow 9am", now: moment(now)) == moment("2027-03-28T07:00Z"))
    }
  }

  @Test(
    "what could be mistaken is refused",
    arguments: [
      "at 2,100 for 1h", "at 2 for 1 2h", "at 2 for 5ms", "at 2 for 1 month", "at 2 for 1h at 3", "for 1h",
      "at 2 for 1h from 13pm", "at 2 for 1h from tomorrow",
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
