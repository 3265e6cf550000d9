import NodeCrypto
import Testing

@testable import NodeServer

@Suite("The output of the program in pay.confirm")
struct ConfirmProgramTests {
  private let asked: Digest = Blake2b.hash([1] as [UInt8])
  private let unasked: Digest = Blake2b.hash([2] as [UInt8])

  private func findings(_ output: String) -> ConfirmProgram.Findings {
    ConfirmProgram.Findings(output: output, askedAbout: [asked])
  }

  @Test("only a line with nothing but an id that was asked about confirms a payment")
  func arrived() {
    #expect(findings("checking\r\n\(asked.hex)\r\n\(unasked.hex)\n").arrived == [asked])
    for line in ["\(asked.hex) missing", "\(asked.hex) note late", "\(asked.hex) ", " \(asked.hex)", ""] {
      #expect(findings(line).arrived.isEmpty)
    }
  }

  @Test("a note is cut short and cannot control a terminal")
  func notes() throws {
    #expect(findings("\(asked.hex) note 20.00 arrived\n\(unasked.hex) note x").notes == [asked: "20.00 arrived"])
    let hostile = try #require(
      findings("\(asked.hex) note \u{1B}[2J" + String(repeating: "x", count: 900)).notes[asked])
    #expect(!hostile.contains("\u{1B}"))
    #expect(hostile.count < 500)
  }
}
