import Market
import NodeCrypto

/// What an invoice is for. The numbers are on the wire.
public enum InvoicePurpose: UInt8, CaseIterable, Sendable {
  case payment = 1
  case refund
}

/// The description of an invoice between two nodes.
///
/// Both wallets keep it in their histories, so it says all that a node needs to enter the payment in its account after
/// losing its disk. It is short, because some wallets allow only 128 characters.
public struct InvoiceMemo: Hashable, Sendable {
  private static let firstWord = "p2pnode"
  private static let marketDigits = 4
  private static let payerDigits = 8
  private static let sealDigits = 12

  public let purpose: InvoicePurpose
  /// Its amount.
  public let satoshis: Int64
  /// The rate at which it is credited.
  public let rate: BitcoinRate
  /// Who is paid.
  public let payee: NodeID
  private let market: String
  private let payer: String
  /// Only the payee can compute it, so nobody else can choose the rate of an invoice in its wallet.
  private var seal = ""

  /// The memo with which a node asks another for money.
  public init(
    _ purpose: InvoicePurpose, satoshis: Int64, rate: BitcoinRate, payer: NodeID, payee: Identity, network: NetworkID,
    now: Timestamp
  ) {
    self.purpose = purpose
    self.satoshis = satoshis
    self.rate = rate
    self.payee = payee.nodeID
    self.payer = payer.short(Self.payerDigits)
    market = network.short(Self.marketDigits)
    seal = seal(for: payer, by: payee, network: network, at: now)
  }

  /// A memo of the usual form, for an invoice that a node addresses to itself to try a wallet.
  public static func trial(by node: Identity, network: NetworkID, now: Timestamp) -> InvoiceMemo {
    guard let rate = BitcoinRate(micros: 100_000 * Decimal.microsPerUnit) else { preconditionFailure("a valid rate") }
    return InvoiceMemo(.payment, satoshis: 100, rate: rate, payer: node.nodeID, payee: node, network: network, now: now)
  }

  /// Reads a description; nil unless it is a memo for an amount that an account can hold.
  public init?(_ text: String) {
    let words = text.split(separator: " ", maxSplits: 8)
    guard words.count == 8, let purpose = InvoicePurpose.allCases.first(where: { "\($0)" == words[1] }),
      let satoshis = Int64(words[2]), let rate = Decimal.parse(words[3]).flatMap(BitcoinRate.init),
      let payee = NodeID(hex: words[6])
    else { return nil }
    self.purpose = purpose
    self.satoshis = satoshis
    self.rate = rate
    self.payee = payee
    market = String(words[4])
    payer = String(words[5])
    seal = String(words[7])
    guard self.text == text, BitcoinRate.allowedMicros.contains(micros) else { return nil }
  }

  /// The description.
  public var text: String { "\(unsealedText) \(seal)" }

  /// What the payment is worth in the market's currency, in micro-units.
  public var micros: Int64 { rate.worth(ofSatoshis: satoshis) }

  /// Whether it names this payer in this market.
  public func names(payer node: NodeID, in network: NetworkID) -> Bool {
    payer == node.short(Self.payerDigits) && market == network.short(Self.marketDigits)
  }

  /// Whether `identity` wrote it for `payer`, within about a day of `time`.
  public func isSealed(by identity: Identity, for payer: NodeID, network: NetworkID, at time: Timestamp) -> Bool {
    let times = [time, time - .day, time + .day]
    return times.contains { seal == seal(for: payer, by: identity, network: network, at: $0) }
  }

  /// Whether a wallet's record is of at least this amount. Some wallets add the fees to it.
  public func isCovered(byMillisatoshis amount: Int64) -> Bool { amount / 1000 >= satoshis }

  private var unsealedText: String {
    "\(Self.firstWord) \(purpose) \(satoshis) \(Decimal.format(micros: rate.micros)) \(market) \(payer) \(payee.hex)"
  }

  private func seal(for payer: NodeID, by identity: Identity, network: NetworkID, at time: Timestamp) -> String {
    let statement = "\(unsealedText) \(payer.hex) \(time.sinceEpoch / TimeSpan.day)"
    let signature = identity.sign(Array(statement.utf8), domain: .lightningInvoice, network: network)
    let digest: Digest = Blake2b.hash(signature.bytes)
    return digest.short(Self.sealDigits)
  }
}
