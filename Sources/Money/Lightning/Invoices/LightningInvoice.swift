import Market
import NodeCrypto
import Records

/// Marks the SHA-256 of a Lightning payment's preimage.
public enum PaymentHashTag {}
/// Identifies a Lightning payment. An invoice can be paid only once.
public typealias PaymentHash = Identifier<PaymentHashTag>

/// The parts of a BOLT 11 invoice that decide whether a node pays it. The paying wallet checks the signature.
public struct LightningInvoice: Hashable, Sendable {
  private enum Tag: UInt8 {
    case paymentHash = 1
    case expiry = 6
    case description = 13
    case descriptionHash = 23
  }

  /// The longest invoice in bytes, which leaves room for about a dozen route hints.
  public static let maximumBytes = 2048
  private static let timestampLength = 7
  private static let signatureLength = 104
  private static let hashLength = 52
  private static let standardExpirySeconds: Int64 = 3600
  private static let picobitcoins: [Character: Int128] = ["m": 1_000_000_000, "u": 1_000_000, "n": 1000, "p": 1]

  /// The invoice as wallets take it.
  public let text: String
  /// Where it can be paid.
  public let network: BitcoinNetwork
  /// Its amount; nil if the payer chooses one.
  public let millisatoshis: Int64?
  /// What identifies its payment.
  public let hash: PaymentHash
  /// What it is for. If it has only the hash of that, this is empty until ``described(as:)`` supplies the text.
  public private(set) var description: String
  private let descriptionHash: [UInt8]?
  /// When it was made.
  public let creationTime: Timestamp
  /// Until when a payment may begin.
  public let expiry: Timestamp

  /// Reads an invoice.
  public init(_ text: String) throws(DocumentError) {
    guard text.utf8.count <= Self.maximumBytes else { throw .tooLong(text.utf8.count, maximum: Self.maximumBytes) }
    guard let encoded = Bech32(text), encoded.variant == .bech32,
      encoded.values.count >= Self.timestampLength + Self.signatureLength
    else { throw Self.fault("encoding", allowed: "bech32 with a timestamp and a signature") }
    let name = encoded.prefix.prefix(while: \.isLetter)
    guard let network = BitcoinNetwork.allCases.first(where: { $0.invoicePrefix == name }) else {
      throw Self.fault("network", allowed: "one of bitcoin's")
    }
    let fields = try Self.fields(in: encoded.values.dropFirst(Self.timestampLength).dropLast(Self.signatureLength))
    guard let hash = fields[.paymentHash].flatMap({ PaymentHash(bytes: Bech32.bytes(of: $0)) }) else {
      throw Self.fault("payment hash", allowed: "32 bytes")
    }
    let seconds = Self.number(encoded.values.prefix(Self.timestampLength))
    self.text = text
    self.network = network
    self.hash = hash
    millisatoshis = try Self.millisatoshis(encoded.prefix.dropFirst(name.count))
    description = String(decoding: Bech32.bytes(of: fields[.description] ?? []), as: UTF8.self)
    descriptionHash = fields[.description] == nil ? fields[.descriptionHash].map { Bech32.bytes(of: $0) } : nil
    creationTime = Timestamp(seconds: seconds)
    expiry = creationTime + (fields[.expiry].map(Self.number) ?? Self.standardExpirySeconds) * 1000
  }

  /// Reads an invoice together with its ``separateDescription``.
  public init(_ text: String, separateDescription: String) throws(DocumentError) {
    self = try LightningInvoice(text).described(as: separateDescription)
    guard self.separateDescription == separateDescription else {
      throw Self.fault("description", allowed: "the text whose hash it has")
    }
  }

  /// The description that has to travel beside the invoice; empty if the invoice holds it.
  public var separateDescription: String { descriptionHash == nil ? "" : description }

  /// The same invoice with its description, if it has the hash of this text.
  public func described(as text: String) -> LightningInvoice {
    guard let descriptionHash, SHA256.hash(Array(text.utf8)) == descriptionHash else { return self }
    var described = self
    described.description = text
    return described
  }

  /// The known fields. A repeated one is refused, because the wallet might read another one than this node.
  private static func fields(in values: ArraySlice<UInt8>) throws(DocumentError) -> [Tag: ArraySlice<UInt8>] {
    var fields: [Tag: ArraySlice<UInt8>] = [:]
    var rest = values
    while let type = rest.popFirst() {
      let length = Int(number(rest.prefix(2)))
      guard rest.count >= 2 + length else { throw fault("last field", allowed: "as long as it says") }
      let data = rest.dropFirst(2).prefix(length)
      rest = rest.dropFirst(2 + length)
      guard let tag = Tag(rawValue: type) else { continue }
      let isHash = tag == .paymentHash || tag == .descriptionHash
      guard !isHash || length == hashLength else { continue }
      guard fields.updateValue(data, forKey: tag) == nil else { throw fault("\(tag)", allowed: "one such field") }
    }
    return fields
  }

  /// A big-endian number, clamped to 35 bits.
  private static func number(_ values: ArraySlice<UInt8>) -> Int64 {
    values.reduce(0) { min($0 << 5 | Int64($1), 1 << 35) }
  }

  private static func millisatoshis(_ text: Substring) throws(DocumentError) -> Int64? {
    guard let last = text.last else { return nil }
    let multiplier = picobitcoins[last]
    let digits = multiplier == nil ? text : text.dropLast()
    guard digits.allSatisfy(\.isNumber), let number = Int64(digits) else {
      throw fault("amount", allowed: "digits and one of m, u, n and p")
    }
    let (amount, remainder) = (Int128(number) * (multiplier ?? 1_000_000_000_000)).quotientAndRemainder(dividingBy: 10)
    guard remainder == 0, amount > 0, let exact = Int64(exactly: amount) else {
      throw fault("amount", allowed: "a positive number of whole millisatoshis")
    }
    return exact
  }

  private static func fault(_ part: String, allowed: String) -> DocumentError {
    .field("the invoice's \(part)", value: "invalid", allowed: allowed)
  }
}
