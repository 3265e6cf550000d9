import Lightning
import NodeCrypto

extension GoldenInputs {
  private static let key = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798"
  private static let memo = "p2pnode payment 300 100000.00 ab12 7f3a1b2c \(key) 0123456789ab"

  /// A timestamp, a payment hash, a description, an expiry and a signature, as values of five bits.
  private static let invoiceValues: [UInt8] = Array(
    [
      [1, 12, 18, 31, 28, 25, 2], [1, 1, 20], [UInt8](repeating: 4, count: 52), [13, 0, 2, 12, 4], [6, 0, 2, 3, 24],
      [UInt8](repeating: 0, count: 104),
    ].joined())

  static func lightningInputs() throws -> [String: [UInt8]] {
    var message = LightningMessage()
    message.terms = BitcoinRate(micros: 100_000_000_000).map { LightningTerms(network: .regtest, rate: $0) }
    message.request = InvoiceRequest(.refund, micros: 300_000)
    message.pending = PaymentHash(hex: key)
    message.invoice = try LightningInvoice(Bech32(prefix: "lnbcrt3u", values: invoiceValues).text)
    return ["invoice": Array("lnbcrt3u ".utf8) + invoiceValues, "memo": Array(memo.utf8), "message": message.encoded()]
  }

  private static let transaction =
    #"{"type":"outgoing","state":"settled","payment_hash":"\#(key)","amount":300000,"created_at":1,"description":"\#(memo)"}"#

  static let walletInputs = [
    "connection": "nostr+walletconnect://\(key)?relay=wss%3A%2F%2Frelay.example%2Fv1&secret=\(key)",
    "closed": #"["CLOSED","answers","restricted: no"]"#,
    "info": #"{"result":{"network":"regtest","methods":["pay_invoice","lookup_invoice"],"balance":1000}}"#,
    "look-up": #"{"result":\#(transaction),"error":null}"#,
    "history": #"{"result":{"transactions":[\#(transaction)]}}"#,
  ]
}
