import Foundation
import Market
import Testing

@Suite("Months and dates")
struct CalendarTests {
  @Test("dates agree with the C library from 1970 to 9999")
  func dates() {
    let mismatches = stride(from: 0, through: Timestamp.maximum.seconds, by: 37 * 86_400 + 1).filter {
      var seconds = time_t($0)
      var parts = tm()
      gmtime_r(&seconds, &parts)
      let moment = Timestamp(milliseconds: $0 * 1000)
      let date = CalendarDate(of: moment)
      let expected = [parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday].map { Int($0) }
      return [date.month.year, date.month.number, date.day] != expected || !date.month.times.contains(moment)
    }
    #expect(mismatches == [])
  }

  @Test("February has a 29th only in leap years", arguments: [(2000, 29), (2027, 28), (2028, 29), (2100, 28)])
  func february(year: Int, days: Int) throws {
    let february = try #require(Month(year: year, number: 2))
    #expect("\(february.lastDay)" == "\(year)-02-\(days)")
    #expect("\(february.lastDay.adding(days: 1))" == "\(year)-03-01")
    #expect(CalendarDate(month: february, day: days + 1) == nil)
  }

  @Test("only YYYY-MM is a month", arguments: ["", "2026", "2026-1", "2026-13", "2026-00", "1969-12", "+026-12"])
  func malformed(text: String) {
    #expect(Month(text) == nil)
  }
}
