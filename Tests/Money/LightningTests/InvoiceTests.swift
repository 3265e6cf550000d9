import Foundation
import Lightning
import Market
import NodeCrypto
import Records
import TestFiles
import Testing

struct Bolt11Examples: Decodable {
  struct Valid: Decodable {
    let text, network, description: String
    let millisatoshis: Int64?
    let expirySeconds: Int64
  }

  struct Invalid: Decodable {
    let text, part: String
  }

  let valid: [Valid]
  let invalid: [Invalid]

  static func load() throws -> Bolt11Examples {
    let file = repositoryRoot.appending(path: "Tests/Fixtures/lightning/bolt11.json")
    return try JSONDecoder().decode(Self.self, from: Data(contentsOf: file))
  }
}

@Suite("Lightning invoices")
struct InvoiceTests {
  @Test("the valid examples of BOLT 11 are read as it says")
  func validExamples() throws {
    for example in try Bolt11Examples.load().valid {
      let invoice = try LightningInvoice(example.text)
      #expect("\(invoice.network)" == example.network)
      #expect(invoice.millisatoshis == example.millisatoshis)
      #expect(invoice.description == example.description)
      #expect(invoice.hash.hex == "0001020304050607080900010203040506070809000102030405060708090102")
      #expect(invoice.creationTime == 1_496_314_658_000)
      #expect(invoice.expiry - invoice.creationTime == TimeSpan.second * example.expirySeconds)
    }
  }

  @Test("its invalid examples are refused for the right reason")
  func invalidExamples() throws {
    for example in try Bolt11Examples.load().invalid {
      let error = #expect(throws: DocumentError.self) { try LightningInvoice(example.text) }
      #expect(error?.description.contains(example.part) == true, "\(example.text)")
    }
  }

  @Test("an invoice that a wallet could read differently, or that is too large, is refused")
  func ambiguous() throws {
    let example = try #require(Bech32(try Bolt11Examples.load().valid[1].text))
    var values = example.values
    values.insert(contentsOf: example.values[7..<62], at: 62)
    let twoHashes = Bech32(prefix: example.prefix, values: values)
    let cutField = Bech32(prefix: example.prefix, values: Array(example.values.dropLast(3)))
    let prefixes = ["lnbc0m", "lnbc-1m", "lnbc9223372036854775807", "lnltc25m"]
    let tooLong = Bech32(prefix: example.prefix, values: example.values + repeatElement(0, count: 2100))
    for wrong in [twoHashes, cutField, tooLong] + prefixes.map({ Bech32(prefix: $0, values: example.values) }) {
      #expect(throws: DocumentError.self) { try LightningInvoice(wrong.text) }
    }
  }

  @Test("a memo fits in any wallet, and only its payee can seal it")
  func memo() throws {
    let (payer, payee) = (Identity.generate(), Identity.generate())
    let network: NetworkID = Blake2b.hash([1] as [UInt8])
    let now = Timestamp(milliseconds: 1_800_000_000_000)
    let rate = try #require(BitcoinRate(micros: 198_765_430_000))
    let memo = InvoiceMemo(
      .payment, satoshis: 9_999_999, rate: rate, payer: payer.nodeID, payee: payee, network: network, now: now)
    #expect(memo.text.utf8.count <= 128)
    #expect(InvoiceMemo(memo.text) == memo)
    #expect(memo.isSealed(by: payee, for: payer.nodeID, network: network, at: now + 60_000))
    #expect(!memo.isSealed(by: payee, for: payer.nodeID, network: network, at: now + 3 * 86_400_000))
    #expect(!memo.isSealed(by: payee, for: payee.nodeID, network: network, at: now))
    let raised = try #require(InvoiceMemo(memo.text.replacing("198765.43", with: "998765.43")))
    #expect(!raised.isSealed(by: payee, for: payer.nodeID, network: network, at: now))
  }
}
