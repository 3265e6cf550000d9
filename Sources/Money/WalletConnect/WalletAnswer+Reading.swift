import Foundation
import Lightning
import Market
import NodeCrypto

/// Reads the answers of NIP-47.
extension WalletAnswer {
  private struct Body<Result: Decodable>: Decodable {
    let result: Result
  }

  private struct Failure: Decodable {
    struct Reason: Decodable {
      let code: String
      let message: String?
    }

    let error: Reason
  }

  /// What the decrypted content of a response means. Whatever cannot be read is a failure.
  package init(to request: WalletRequest, json bytes: [UInt8]) {
    let decoder = JSONDecoder()
    decoder.keyDecodingStrategy = .convertFromSnakeCase
    func result<Result: Decodable>(_: Result.Type) -> Result? {
      try? decoder.decode(Body<Result>.self, from: Data(bytes)).result
    }
    if let error = try? decoder.decode(Failure.self, from: Data(bytes)).error, !error.code.isEmpty {
      self = error.code == "NOT_FOUND" ? .notFound : .failed("\(error.code): \(error.message ?? "")".asReason)
      return
    }
    let answer: WalletAnswer? =
      switch request {
      case .describe: result(Info.self)?.abilities.map(WalletAnswer.described)
      case .balance: result(Balance.self).map { .balance(satoshis: max(0, $0.balance / 1000)) }
      case .makeInvoice: result(Transaction.self)?.decodedInvoice.map(WalletAnswer.invoice)
      case .pay(let invoice, _): result(Proof.self)?.proves(invoice.hash) == true ? .paid : nil
      case .lookUp(let hash): result(Transaction.self)?.transfer.flatMap { $0.hash == hash ? .transfer($0) : nil }
      case .history: result(History.self).map { .transfers(($0.transactions ?? []).compactMap(\.transfer)) }
      }
    self = answer ?? .failed("its answer is malformed")
  }
}

private struct Info: Decodable {
  let network: String?
  let methods: [String]

  var abilities: WalletAbilities? {
    func allows(_ method: RequestBody.Method) -> Bool { methods.contains(method.rawValue) }
    // Custodial wallets may leave the network out. Each invoice names its own, which is checked too.
    let name = network == nil || network == "bitcoin" ? "\(BitcoinNetwork.mainnet)" : network ?? ""
    guard let known = BitcoinNetwork.allCases.first(where: { name.hasPrefix("\($0)") }) else { return nil }
    return WalletAbilities(
      network: known, canReceive: allows(.makeInvoice) && allows(.lookUpInvoice),
      canPay: allows(.payInvoice) && allows(.lookUpInvoice))
  }
}

private struct Balance: Decodable {
  /// In millisatoshis.
  let balance: Int64
}

private struct Proof: Decodable {
  let preimage: String

  func proves(_ hash: PaymentHash) -> Bool { Hex.decode(preimage.lowercased()).map(SHA256.hash) == hash.bytes }
}

private struct History: Decodable {
  let transactions: [Transaction]?
}

private struct Transaction: Decodable {
  let type: String?
  let state: String?
  let invoice: String?
  let description: String?
  let paymentHash: String?
  /// In millisatoshis.
  let amount: Int64?
  let createdAt: Int64?
  let settledAt: Int64?

  var decodedInvoice: LightningInvoice? { invoice.flatMap { try? LightningInvoice($0) } }

  var transfer: WalletTransfer? {
    guard let hash = paymentHash.flatMap({ PaymentHash(hex: $0.lowercased()) }),
      type == "incoming" || type == "outgoing"
    else { return nil }
    let invoice = decodedInvoice
    let seconds = min(max(0, createdAt ?? 0), Timestamp.maximum.milliseconds / 1000)
    return WalletTransfer(
      hash: hash, isIncoming: type == "incoming", state: outcome,
      time: invoice?.creationTime ?? Timestamp(milliseconds: seconds * 1000),
      millisatoshis: Int64(clamping: amount?.magnitude ?? 0), description: invoice?.description ?? description ?? "")
  }

  /// Older wallets give no state, and neither does Electrum for a payment that is under way.
  private var outcome: WalletTransfer.State {
    switch state?.lowercased() {
    case "settled": .settled
    case "failed", "expired": .failed
    case nil where settledAt ?? 0 > 0: .settled
    default: .unknown
    }
  }
}
