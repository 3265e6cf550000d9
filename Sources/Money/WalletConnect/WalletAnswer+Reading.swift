import Foundation
import Lightning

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
      self.init(errorCode: error.code, reason: "\(error.code): \(error.message ?? "")".asReason)
      return
    }
    let answer: WalletAnswer? =
      switch request {
      case .describe: result(Info.self)?.abilities.map(WalletAnswer.described)
      case .balance: result(Balance.self).map { .balance(satoshis: max(0, $0.balance / 1000)) }
      case .makeInvoice, .pay, .lookUp: result(WalletRecord.self)?.answer(to: request)
      case .history:
        result(History.self).map { .transfers(($0.transactions ?? []).compactMap { $0.transfer(isListed: true) }) }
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

private struct History: Decodable {
  let transactions: [WalletRecord]?
}
