import NodeCrypto
import Wire

/// Receipts as peers exchange them, and as a node stores them once their entries may be pruned.
extension Receipt {
  public func encoded() -> [UInt8] {
    var wire = WireWholeReceipt()
    wire.terms = .init(termsBytes)
    wire.takerSignature = .init(takerSignature.bytes)
    wire.acceptance = .init(acceptanceBytes)
    wire.makerSignature = .init(makerSignature.bytes)
    wire.confirmation = .init(confirmation?.bytes ?? [])
    wire.confirmationSignature = .init(confirmation?.signature.bytes ?? [])
    return wire.encoded()
  }

  /// Reads the encoding; nil if it is not that of a receipt. The signatures are not checked.
  public init?(decoding bytes: [UInt8]) {
    guard let wire = try? WireWholeReceipt.decodeCanonical(bytes),
      let takerSignature = Signature(bytes: wire.takerSignature),
      let makerSignature = Signature(bytes: wire.makerSignature)
    else { return nil }
    let confirmation = Signature(bytes: wire.confirmationSignature).map {
      SignedBytes(bytes: Array(wire.confirmation), signature: $0)
    }
    self.init(
      termsBytes: Array(wire.terms), takerSignature: takerSignature, acceptanceBytes: Array(wire.acceptance),
      makerSignature: makerSignature, confirmation: confirmation)
  }
}

extension Trade {
  /// The settled trade that an encoded receipt proves; nil if the receipt is not valid in `network`.
  public init?(verifying bytes: [UInt8], network: NetworkID) {
    guard let receipt = Receipt(decoding: bytes),
      let (terms, acceptance, confirmation) = try? receipt.verify(network: network)
    else { return nil }
    let signedTerms = Signed(terms, signer: terms.taker, bytes: receipt.termsBytes, signature: receipt.takerSignature)
    let accepted = Signed(
      acceptance, signer: terms.maker, bytes: receipt.acceptanceBytes, signature: receipt.makerSignature)
    self.init(id: acceptance.trade, signedTerms: signedTerms)
    acceptanceOfMaker = accepted
    acceptanceOfTaker = accepted
    guard let confirmation, let raw = receipt.confirmation else { return }
    let confirmed = Signed(confirmation, signer: terms.taker, bytes: raw.bytes, signature: raw.signature)
    confirmationOfMaker = LegConfirmation(confirmed, acceptance: accepted, isRestated: false)
    confirmationOfTaker = confirmationOfMaker
  }
}
