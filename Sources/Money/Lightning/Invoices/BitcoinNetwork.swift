/// A bitcoin network. The numbers are on the wire.
public enum BitcoinNetwork: UInt8, CaseIterable, Sendable {
  case mainnet = 1
  case testnet, signet, regtest

  /// How its Lightning invoices begin.
  public var invoicePrefix: String {
    switch self {
    case .mainnet: "lnbc"
    case .testnet: "lntb"
    case .signet: "lntbs"
    case .regtest: "lnbcrt"
    }
  }
}
