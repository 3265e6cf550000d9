import Lightning
import Market
import NodeCrypto

/// A request as NIP-47 writes it.
struct RequestBody: Encodable {
  enum Method: String, Encodable {
    case getInfo = "get_info"
    case getBalance = "get_balance"
    case makeInvoice = "make_invoice"
    case payInvoice = "pay_invoice"
    case lookUpInvoice = "lookup_invoice"
    case listTransactions = "list_transactions"
  }

  private struct Parameters: Encodable {
    enum CodingKeys: String, CodingKey {
      case amount, description, expiry, invoice, from, limit, offset, type
      case paymentHash = "payment_hash"
    }

    var amount: Int64?
    var description: String?
    var expiry: Int64?
    var invoice: String?
    var paymentHash: String?
    var from: Int64?
    var limit: Int?
    var offset: Int?
    var type: String?
  }

  /// A page of the history has to fit in one encrypted message of 64 KiB, with each payment's invoice.
  private static let pageLength = 20

  private let method: Method
  private var params = Parameters()

  init(_ request: WalletRequest) {
    switch request {
    case .describe: method = .getInfo
    case .balance: method = .getBalance
    case .makeInvoice(let memo):
      method = .makeInvoice
      params.amount = Int64(clamping: Int128(memo.satoshis) * 1000)
      params.description = memo.text
      params.expiry = OpenInvoice.lifetimeMilliseconds.seconds
    case .pay(let invoice, _):
      method = .payInvoice
      params.invoice = invoice.text
    case .lookUp(let hash):
      method = .lookUpInvoice
      params.paymentHash = hash.hex
    case .history(let direction, let since, let offset):
      method = .listTransactions
      params.from = since.seconds
      params.limit = Self.pageLength
      params.offset = offset
      params.type = direction.rawValue
    }
  }
}
