import Foundation
import NodeAPI
import Testing

@testable import NodeServer
@testable import Proofs

@Suite("Statements of account")
struct StatementTests {
  /// Written by the first release. It taxes a sale without a worker at the buyer's 20%, not at the seller's 19%.
  private let statement: StatementDocument

  init() throws {
    statement = try NodeJSON.decode(from: Repository.data("Tests/Fixtures/statements/first-release.json"))
  }

  @Test("a statement of the first release still verifies")
  func firstRelease() throws {
    #expect(statement.taxMicros == 250_000)
    #expect(try statement.verify().grossMicros == 1_500_000)
  }

  @Test("a routing fee needs a Lightning payment by the issuer before it", arguments: [0, 1])
  func strayFee(index: Int) {
    var changed = statement
    changed.lines.insert(statement.lines[0].routingFeeLine(micros: 1500), at: index)
    changed.format = StatementVersion.routingFee.rawValue
    let error = #expect(throws: InvoiceError.self) { try changed.verify() }
    #expect(error?.description.contains("not the fee of a Lightning payment") == true)
  }

  @Test("a line's own tax rate needs the second format, and is at most 100%")
  func lineRates() {
    var changed = statement
    changed.lines[0].taxBasisPoints = -10_000
    let wrongFormat = #expect(throws: InvoiceError.self) { try changed.verify() }
    #expect(wrongFormat?.description.contains("format") == true)

    changed.format = StatementVersion.extended.rawValue
    let wrongRate = #expect(throws: InvoiceError.self) { try changed.verify() }
    #expect(wrongRate?.description.contains("tax rate") == true)
  }

  @Test("only today's format names accounts in doubt, and its page and table show them")
  func doubt() throws {
    var changed = statement
    changed.accountsInDoubt = [statement.parties[0].keys[0]]
    let error = #expect(throws: InvoiceError.self) { try changed.verify() }
    #expect(error?.description.contains("format") == true)

    changed.format = StatementVersion.current.rawValue
    for format in [StatementFormat.html, .csv] {
      let text = try format.text(changed)
      let read = try #require(try StatementFormat.read(Array(text.utf8)))
      #expect(text.contains("may be incomplete") && read.invoice == changed && read.isUnchanged)
    }
  }
}
