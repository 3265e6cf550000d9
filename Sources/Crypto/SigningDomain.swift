/// The purposes for which a node signs. Each has its own prefix, so that nothing signed for one purpose or network
/// verifies for another.
///
/// What Ed25519 signs is the prefix in UTF-8, one zero byte, the 32 bytes of the network id, and the message. No prefix
/// contains a zero byte, so the four parts can be told apart in only one way.
public enum SigningDomain: CaseIterable, Sendable {
  /// The bytes of a feed's entry.
  case entry
  /// The terms of a trade, signed by the taker.
  case terms
  /// The acceptance of terms, signed by the maker.
  case acceptance
  /// The confirmation of a purchase, signed by the taker.
  case confirmation
  /// The handover of a feed's record to a new key, signed by the new key.
  case handover
  /// What the renter of a leased machine wants to run there, signed by the renter.
  case setup
  /// The statement that a leased machine can be used, signed by the provider.
  case ready
  /// What the renter's check of that machine found, signed by the renter and then the provider.
  case check
  /// The result of a speed test, signed by the renter and then the provider.
  case speed
  /// The end of a lease before its window's end, signed by one party or by both.
  case end
  /// The notice that an interruptible lease ends, signed by the provider.
  case interruption
  /// The GPU time that a lease has delivered, signed by the provider and then the renter.
  case reading
  /// How a node takes money and how much credit it gives, signed by that node.
  case conditions
  /// A payment, signed by its payer and its payee.
  case payment
  /// A payment that has not come, signed by its payee.
  case decline
  /// A month's invoice, signed by the node that has written it.
  case invoice
  /// A numbered invoice or credit note, signed by the seller.
  case salesInvoice
  /// The waiver of a claim, signed by the provider.
  case waiver
  /// A payment from a channel, signed by the renter.
  case voucher
  /// The receipt for a deposit into a channel, signed by the provider.
  case deposit
  /// The description of a Lightning invoice, signed by its payee.
  case lightningInvoice
  /// A claim on proceeds, signed by its grantor.
  case claim
  /// What a party tells the provider to do about a claim, signed by that party.
  case claimInstruction
  /// The record of a claim, signed by the provider.
  case claimStatus
  /// An amount that a claim charges or credits, signed by the provider.
  case claimPosting
  /// The sum of a revenue share's month, signed by the provider.
  case shareStatement
  /// An evidence file, signed by the node that has written it.
  case evidence
  /// The report of a power event, signed by the node that has shed load.
  case shed
  /// What a node publishes about its machines, terms and addresses, signed by that node.
  case profile
  /// A heartbeat.
  case heartbeat
  /// A bulletin of a kind that a later version defines.
  case bulletin
  /// A Noise static public key, signed by the identity that owns it.
  case transport

  /// The prefix's text.
  public var prefix: StaticString {
    switch self {
    case .entry: "p2pnode/entry/v1"
    case .terms: "p2pnode/terms/v1"
    case .acceptance: "p2pnode/acceptance/v1"
    case .confirmation: "p2pnode/confirmation/v1"
    case .handover: "p2pnode/handover/v1"
    case .setup: "p2pnode/setup/v1"
    case .ready: "p2pnode/ready/v1"
    case .check: "p2pnode/check/v1"
    case .speed: "p2pnode/speed/v1"
    case .end: "p2pnode/end/v1"
    case .interruption: "p2pnode/interruption/v1"
    case .reading: "p2pnode/reading/v1"
    case .conditions: "p2pnode/conditions/v1"
    case .payment: "p2pnode/payment/v1"
    case .decline: "p2pnode/decline/v1"
    case .invoice: "p2pnode/invoice/v1"
    case .salesInvoice: "p2pnode/sales-invoice/v1"
    case .waiver: "p2pnode/waiver/v1"
    case .voucher: "p2pnode/voucher/v1"
    case .deposit: "p2pnode/deposit/v1"
    case .lightningInvoice: "p2pnode/lightning-invoice/v1"
    case .claim: "p2pnode/claim/v1"
    case .claimInstruction: "p2pnode/claim-instruction/v1"
    case .claimStatus: "p2pnode/claim-status/v1"
    case .claimPosting: "p2pnode/claim-posting/v1"
    case .shareStatement: "p2pnode/share-statement/v1"
    case .evidence: "p2pnode/evidence/v1"
    case .shed: "p2pnode/shed/v1"
    case .profile: "p2pnode/profile/v1"
    case .heartbeat: "p2pnode/heartbeat/v1"
    case .bulletin: "p2pnode/bulletin/v1"
    case .transport: "p2pnode/transport/v1"
    }
  }

  /// Calls `body` with the bytes that are signed, put together in one buffer: on the stack for short messages.
  func withSignedBytes<Output>(
    _ message: UnsafeRawBufferPointer, network: NetworkID, _ body: (UnsafeRawBufferPointer) -> Output
  ) -> Output {
    let prefix = UnsafeRawBufferPointer(start: self.prefix.utf8Start, count: self.prefix.utf8CodeUnitCount)
    let headerByteCount = prefix.count + 1 + NetworkID.byteCount
    return withUnsafeTemporaryAllocation(byteCount: headerByteCount + message.count, alignment: 1) { buffer in
      buffer.copyMemory(from: prefix)
      buffer[prefix.count] = 0
      network.withBytes { buffer.part(from: prefix.count + 1, count: NetworkID.byteCount).copyMemory(from: $0) }
      buffer.part(from: headerByteCount, count: message.count).copyMemory(from: message)
      return body(UnsafeRawBufferPointer(buffer))
    }
  }
}
