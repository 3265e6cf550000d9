import Foundation
import Market
import NodeCrypto
import Settlement

/// A receipt file: the bytes that both parties signed, and their contents in readable form.
public struct ReceiptDocument: Codable, Hashable, Sendable {
  /// The file's format.
  public static let format = "p2pnode-receipt-v1"

  /// The signed contents in readable form. `verify` recomputes them and rejects any difference.
  public struct Decoded: Codable, Hashable, Sendable {
    /// The trade's id: BLAKE2b-256 of the terms.
    public var trade: String
    /// The offer's id.
    public var offer: String
    /// The bid's id.
    public var bid: String
    /// The provider's node id.
    public var provider: String
    /// The buyer's node id.
    public var buyer: String
    /// The class's id.
    public var gpuClass: String
    /// GPUs in each slot of the lease.
    public var gpus: Int64
    /// Start of the lease.
    public var startMs: Timestamp
    /// End of the lease.
    public var endMs: Timestamp
    /// Micro-units per GPU-hour.
    public var priceMicros: Int64
    /// The price of the whole lease, in micro-units.
    public var totalMicros: Int64
    /// The currency's code.
    public var currency: String
    /// The latest time at which the maker could accept.
    public var deadlineMs: Timestamp
    /// When the maker accepted.
    public var acceptedMs: Timestamp
    /// The sequence of the accepting entry in the maker's feed.
    public var acceptedSequence: UInt64
    /// For a leg of a purchase, the purchase that it is part of.
    public var purchase: String?
    /// For a leg of a purchase, how many legs the purchase has.
    public var purchaseLegs: Int?
    /// For a leg of a purchase, the latest time at which the taker could confirm.
    public var confirmMs: Timestamp?
    /// For a leg of a purchase, when the taker confirmed.
    public var confirmedMs: Timestamp?
    /// For a leg of a purchase, the sequence of the confirming entry in the taker's feed.
    public var confirmedSequence: UInt64?
    /// The notice before an interruption. Nil for a firm lease.
    public var interruptionNoticeMs: TimeSpan?

    init(terms: Terms, acceptance: Acceptance, confirmation: Confirmation?) {
      trade = acceptance.trade.hex
      offer = terms.offer.hex
      bid = terms.bid.hex
      provider = terms.provider.hex
      buyer = terms.buyer.hex
      gpuClass = terms.gpuClass
      gpus = Int64(terms.gpus)
      startMs = terms.start
      endMs = terms.end
      priceMicros = terms.price.micros
      totalMicros = terms.total.micros
      currency = terms.currency
      deadlineMs = terms.deadline
      acceptedMs = acceptance.time
      acceptedSequence = acceptance.sequence
      interruptionNoticeMs = terms.notice?.duration
      guard let confirmation else { return }
      purchase = confirmation.purchase.hex
      purchaseLegs = confirmation.legs.count
      confirmMs = terms.leg?.confirmBy
      confirmedMs = confirmation.time
      confirmedSequence = confirmation.sequence
    }
  }

  /// `p2pnode-receipt-v1`.
  public var format: String
  /// The network id in hexadecimal.
  public var network: String
  /// The terms bytes in base64.
  public var terms: String
  /// The acceptance bytes in base64.
  public var acceptance: String
  /// The taker's node id.
  public var taker: String
  /// The maker's node id.
  public var maker: String
  /// The taker's signature over the terms, in hexadecimal.
  public var takerSignature: String
  /// The maker's signature over the acceptance, in hexadecimal.
  public var makerSignature: String
  /// For a leg of a purchase, the confirmation bytes in base64.
  public var confirmation: String?
  /// For a leg of a purchase, the taker's signature over the confirmation, in hexadecimal.
  public var confirmationSignature: String?
  /// The signed contents in readable form.
  public var decoded: Decoded

  /// The file of a receipt.
  ///
  /// - Throws: `TermsError` when a signed part does not decode.
  public init(_ receipt: Receipt, network: NetworkID) throws(TermsError) {
    let terms = try Terms(decoding: receipt.termsBytes)
    format = Self.format
    self.network = network.hex
    self.terms = Data(receipt.termsBytes).base64EncodedString()
    acceptance = Data(receipt.acceptanceBytes).base64EncodedString()
    taker = terms.taker.hex
    maker = terms.maker.hex
    takerSignature = receipt.takerSignature.hex
    makerSignature = receipt.makerSignature.hex
    confirmation = receipt.confirmation.map { Data($0.bytes).base64EncodedString() }
    confirmationSignature = receipt.confirmation?.signature.hex
    decoded = Decoded(
      terms: terms, acceptance: try Acceptance(decoding: receipt.acceptanceBytes),
      confirmation: try Self.decode(receipt.confirmation, network: network))
  }

  private static func decode(_ signed: SignedBytes?, network: NetworkID) throws(TermsError) -> Confirmation? {
    guard let signed else { return nil }
    return try Confirmation(decoding: signed.bytes, network: network)
  }

  /// Checks the file: its form, all signatures, and that `taker`, `maker` and `decoded` say what the signed bytes say.
  ///
  /// - Returns: the trade and the terms.
  public func verify() throws(ReceiptFileError) -> (trade: TradeID, terms: Terms) {
    guard format == Self.format else { throw .field("format", value: format.excerpt, allowed: Self.format) }
    guard let network = NetworkID(hex: network) else {
      throw .field("network", value: network.excerpt, allowed: "64 hexadecimal digits")
    }
    let receipt = try receipt()
    let parts: (terms: Terms, acceptance: Acceptance, confirmation: Confirmation?)
    do { parts = try receipt.verify(network: network) } catch { throw .receipt(error) }
    guard taker == parts.terms.taker.hex else {
      throw .field("taker", value: taker.excerpt, allowed: "\(parts.terms.taker), who signed the terms")
    }
    guard maker == parts.terms.maker.hex else {
      throw .field("maker", value: maker.excerpt, allowed: "\(parts.terms.maker), who signed the acceptance")
    }
    let signed = Decoded(terms: parts.terms, acceptance: parts.acceptance, confirmation: parts.confirmation)
    guard decoded == signed else {
      let (name, shown, allowed) = Self.difference(decoded, signed)
      throw .field("decoded.\(name)", value: shown.excerpt, allowed: "\(allowed), as signed")
    }
    return (parts.acceptance.trade, parts.terms)
  }

  /// The receipt in the file. Nothing is verified.
  public func receipt() throws(ReceiptFileError) -> Receipt {
    Receipt(
      termsBytes: try Self.base64(terms, "terms"),
      takerSignature: try Self.signature(takerSignature, "taker_signature"),
      acceptanceBytes: try Self.base64(acceptance, "acceptance"),
      makerSignature: try Self.signature(makerSignature, "maker_signature"), confirmation: try signedConfirmation())
  }

  private func signedConfirmation() throws(ReceiptFileError) -> SignedBytes? {
    switch (confirmation, confirmationSignature) {
    case (nil, nil): return nil
    case (let bytes?, let signature?):
      return SignedBytes(
        bytes: try Self.base64(bytes, "confirmation"),
        signature: try Self.signature(signature, "confirmation_signature"))
    case (nil, _): throw .missing("confirmation")
    case (_, nil): throw .missing("confirmation_signature")
    }
  }

  private static func base64(_ text: String, _ name: String) throws(ReceiptFileError) -> [UInt8] {
    guard let data = Data(base64Encoded: text), data.base64EncodedString() == text else {
      throw .field(name, value: "\(text.utf8.count) characters", allowed: "canonical base64")
    }
    return Array(data)
  }

  private static func signature(_ text: String, _ name: String) throws(ReceiptFileError) -> Signature {
    guard let signature = Signature(hex: text) else {
      throw .field(name, value: "\(text.utf8.count) characters", allowed: "128 hexadecimal digits")
    }
    return signature
  }

  private static func difference(_ shown: Decoded, _ signed: Decoded) -> (String, String, String) {
    let pairs = zip(Mirror(reflecting: shown).children, Mirror(reflecting: signed).children)
    for (left, right) in pairs where "\(left.value)" != "\(right.value)" {
      return (left.label ?? "", "\(left.value)", "\(right.value)")
    }
    return ("", "different", "the signed content")
  }
}

/// Why a receipt file is refused.
public enum ReceiptFileError: FieldError, Equatable, CustomStringConvertible {
  /// A field has a value that is not allowed.
  case invalidValue(InvalidValue)
  /// The named field is absent, although the field that goes with it is there.
  case missing(String)
  /// The signed parts are not a receipt.
  case receipt(ReceiptError)

  public var description: String {
    switch self {
    case .invalidValue(let value): value.description
    case .missing(let name): "the field \(name) is missing"
    case .receipt(let error): error.description
    }
  }
}

extension API {
  /// The receipts of a `scope`.
  public static let receipts = APIRoute<NoBody, [ReceiptDocument]>(.get, "receipts", needOfAll: .prices)
  /// One trade's receipt.
  public static let receipt = APIRoute<NoBody, ReceiptDocument>(.get, "receipts/:id")
  /// Checks a receipt or a proof of fraud, or a list of them.
  public static let verify = APIRoute<RawContent, [ReceiptVerdict]>(.post, "verify", need: .nothing)
}
