import Market
import NodeCrypto

/// A trade that both parties signed. It proves to anybody, offline, that the trade happened. The receipt of a
/// purchase's leg also has the confirmation, which makes the leg final.
public struct Receipt: Hashable, Sendable {
  /// The encoded ``Terms``, exactly as the taker signed them.
  public let termsBytes: [UInt8]
  /// The taker's signature over them.
  public let takerSignature: Signature
  /// The encoded ``Acceptance``, exactly as the maker signed it.
  public let acceptanceBytes: [UInt8]
  /// The maker's signature over it.
  public let makerSignature: Signature
  /// Of a leg: the encoded ``Confirmation`` of the purchase, exactly as the taker signed it, with the signature.
  public let confirmation: SignedBytes?

  /// A receipt from its parts; nothing is checked.
  public init(
    termsBytes: [UInt8], takerSignature: Signature, acceptanceBytes: [UInt8], makerSignature: Signature,
    confirmation: SignedBytes? = nil
  ) {
    self.termsBytes = termsBytes
    self.takerSignature = takerSignature
    self.acceptanceBytes = acceptanceBytes
    self.makerSignature = makerSignature
    self.confirmation = confirmation
  }

  /// Checks that this is a valid receipt of `network`: both encodings, that the acceptance is for these terms and
  /// within their deadline, and both signatures; of a leg also that its confirmation is in time and signed.
  ///
  /// Complexity: a few hashes and two Ed25519 verifications, of a leg three.
  public func verify(
    network: NetworkID
  ) throws(ReceiptError) -> (terms: Terms, acceptance: Acceptance, confirmation: Confirmation?) {
    let terms: Terms
    let acceptance: Acceptance
    do { terms = try Terms(decoding: termsBytes) } catch { throw .terms(error) }
    do { acceptance = try Acceptance(decoding: acceptanceBytes) } catch { throw .acceptance(error) }
    let trade: TradeID = Blake2b.hash(termsBytes)
    guard acceptance.trade == trade else { throw .otherTerms(accepted: acceptance.trade, terms: trade) }
    guard acceptance.time <= terms.deadline else {
      throw .afterDeadline(time: acceptance.time, deadline: terms.deadline)
    }
    guard takerSignature.isValid(over: termsBytes, by: terms.taker, domain: .terms, network) else {
      throw .takerSignature(terms.taker)
    }
    guard makerSignature.isValid(over: acceptanceBytes, by: terms.maker, domain: .acceptance, network) else {
      throw .makerSignature(terms.maker)
    }
    return (terms, acceptance, try verifiedConfirmation(of: terms, network))
  }

  private func verifiedConfirmation(of terms: Terms, _ network: NetworkID) throws(ReceiptError) -> Confirmation? {
    guard let leg = terms.leg else {
      if confirmation != nil { throw .needlessConfirmation }
      return nil
    }
    guard let confirmation else { throw .missingConfirmation(leg.purchase) }
    let decoded: Confirmation
    do {
      decoded = try Confirmation(decoding: confirmation.bytes, network: network)
    } catch { throw .confirmation(error) }
    guard decoded.time <= leg.confirmBy else {
      throw .confirmedLate(time: decoded.time, latest: leg.confirmBy)
    }
    guard decoded.confirms(terms, acceptanceBytes: acceptanceBytes) else {
      throw .otherPurchase(confirmed: decoded.purchase, terms: leg.purchase)
    }
    guard
      confirmation.signature.isValid(over: confirmation.bytes, by: terms.taker, domain: .confirmation, network)
    else { throw .confirmationSignature(terms.taker) }
    return decoded
  }
}

/// Why a receipt is invalid.
public enum ReceiptError: Error, Equatable, CustomStringConvertible {
  /// The terms are invalid.
  case terms(TermsError)
  /// The acceptance is invalid.
  case acceptance(TermsError)
  /// The acceptance is for other terms.
  case otherTerms(accepted: TradeID, terms: TradeID)
  /// The maker accepted too late.
  case afterDeadline(time: Timestamp, deadline: Timestamp)
  /// The taker did not sign these terms in this market.
  case takerSignature(NodeID)
  /// The maker did not sign this acceptance in this market.
  case makerSignature(NodeID)
  /// The terms are a leg of a purchase, and the confirmation is missing.
  case missingConfirmation(PurchaseID)
  /// There is a confirmation, and the terms are not a leg of a purchase.
  case needlessConfirmation
  /// The confirmation is invalid.
  case confirmation(TermsError)
  /// The confirmation is for other legs or another purchase, or for another acceptance of this leg.
  case otherPurchase(confirmed: PurchaseID, terms: PurchaseID)
  /// The taker confirmed too late.
  case confirmedLate(time: Timestamp, latest: Timestamp)
  /// The taker did not sign this confirmation in this market.
  case confirmationSignature(NodeID)

  /// What was wrong, and with what value.
  public var description: String {
    switch self {
    case .terms(let error): "terms: \(error)"
    case .acceptance(let error): "acceptance: \(error)"
    case .otherTerms(let accepted, let terms):
      "the acceptance is for trade \(accepted), but the terms are for trade \(terms)"
    case .afterDeadline(let time, let deadline):
      "accepted at \(time); allowed: at most the deadline \(deadline)"
    case .takerSignature(let node): "the taker's signature is not valid for node \(node), these terms and this market"
    case .makerSignature(let node):
      "the maker's signature is not valid for node \(node), this acceptance and this market"
    case .missingConfirmation(let purchase):
      "the terms are part of purchase \(purchase), but its confirmation is missing, so the receipt proves no trade"
    case .needlessConfirmation: "the receipt has a confirmation, but its terms are not part of a purchase"
    case .confirmation(let error): "confirmation: \(error)"
    case .otherPurchase(let confirmed, let terms):
      "the confirmation of purchase \(confirmed) does not name this leg of purchase \(terms) with this acceptance"
    case .confirmedLate(let time, let latest):
      "confirmed at \(time); allowed: at most \(latest)"
    case .confirmationSignature(let node):
      "the confirmation's signature is not valid for node \(node) in this market"
    }
  }
}
