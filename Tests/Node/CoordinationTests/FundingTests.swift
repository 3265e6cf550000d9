import NodeAPI
import NodeCrypto
import TestIdentifiers
import Testing

@testable import Coordination

@Suite("A renter with two wallets")
struct FundingTests {
  private func funding(_ micros: Int64, isLightning: Bool) -> Funding {
    var document = DepositDocument(noticeMs: 0)
    document.maximumMicros = micros
    if isLightning { document.lightning = LightningPrepaymentDocument(aheadMs: 600_000, rateMicros: nil) }
    let provider = NodeID(word0: 1, word1: 0, word2: 0, word3: 0)
    return Funding(purchase: .lightning(provider: provider, []), document: document, precedesBid: false)
  }

  @Test("a plan that falls back on Lightning states the deposit that may still be made")
  func laterDeposit() {
    var quote = QuoteDocument.Piece(
      offer: "aa", provider: "bb", providerRecord: RecordDocument(), gpuClass: "h100", gpus: 1, startMs: 0,
      endMs: 3_600_000, priceMicros: 1_000_000, totalMicros: 1_000_000)
    let prepayment = funding(650_000, isLightning: true)
    quote.deposit = prepayment.replacing(nil).document
    #expect(PurchaseTerms(quote, choice: 0).lockedMicros == 650_000)

    quote.deposit = prepayment.replacing(funding(5_000_000, isLightning: false)).document
    #expect(PurchaseTerms(quote, choice: 0).lockedMicros == 5_000_000)
    #expect(quote.deposit?.prepaymentNote(provider: "bb", currency: "USD")?.contains("up to 5.00 USD") == true)
  }
}
