import NodeCrypto
import Records
import Testing

@testable import Leases

@Suite("The first messages of a stream")
struct StreamOpeningTests {
  private static let id = [UInt8](repeating: 0xab, count: 32)

  @Test("an opening has the documented bytes, for a service and with a ticket")
  func openings() throws {
    let trade = try #require(TradeID(bytes: Self.id))
    let ticket = try #require(StreamTicket(bytes: Self.id))
    for (opening, bytes) in [
      (StreamOpening.lease(trade, service: "ssh"), [0x0a, 0x20] + Self.id + [0x12, 0x03, 0x73, 0x73, 0x68]),
      (.ticket(ticket), [0x1a, 0x20] + Self.id),
    ] {
      #expect(opening.encoded() == bytes)
      #expect(try StreamOpening(decoding: bytes) == opening)
    }
  }

  @Test(
    "an opening for nothing, for two things or for half of one is refused",
    arguments: [
      [], [0x0a, 0x20] + id, [0x12, 0x03, 0x73, 0x73, 0x68], [0x1a, 0x1f] + id.dropLast(),
      [0x0a, 0x20] + id + [0x12, 0x01, 0x0a], [0x0a, 0x20] + id + [0x12, 0x01, 0x73, 0x1a, 0x01, 0x01],
      [0x12, 0x03, 0x73, 0x73, 0x68, 0x0a, 0x20] + id, [UInt8](repeating: 1, count: 65),
    ] as [[UInt8]])
  func refusedOpenings(bytes: [UInt8]) {
    #expect(throws: DocumentError.self) { try StreamOpening(decoding: bytes) }
  }

  @Test("an answer says why there is no stream, in text that any terminal can show")
  func answers() throws {
    #expect(StreamAnswer().encoded() == [])
    #expect(try StreamAnswer(decoding: []).refusal == nil)
    #expect(StreamAnswer(refusal: "").refusal == "no reason given")
    let refusal = StreamAnswer(refusal: "\u{1b}[2J" + String(repeating: "é", count: 400))
    #expect(refusal.refusal?.hasPrefix("?[2J??") == true && refusal.refusal?.utf8.count == 400)
    #expect(refusal.encoded().count == StreamAnswer.maximumBytes)
    #expect(try StreamAnswer(decoding: refusal.encoded()) == refusal)
    #expect(throws: DocumentError.self) { try StreamAnswer(decoding: [0x0a, 0x01, 0x1b]) }
  }
}
