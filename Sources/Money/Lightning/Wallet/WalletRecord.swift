import Market
import NodeCrypto

/// A payment or an invoice as NIP-47 writes it. Amounts are in millisatoshis, and times in seconds.
package struct WalletRecord: Decodable {
  private static let maximumFee: Int64 = 1 << 48

  package var type: String?
  package var state: String?
  package var invoice: String?
  package var description: String?
  package var paymentHash: String?
  package var preimage: String?
  package var amount: Int64?
  package var feesPaid: Int64?
  package var createdAt: Int64?
  package var settledAt: Int64?

  package init() {}

  private var decodedInvoice: LightningInvoice? { invoice.flatMap { try? LightningInvoice($0) } }

  /// LNbits lists fees as negative amounts.
  private var fee: Int64? { feesPaid.map { min(Int64(clamping: $0.magnitude), Self.maximumFee) } }

  private func proves(_ hash: PaymentHash) -> Bool {
    preimage.flatMap { Hex.decode($0.lowercased()) }.map(SHA256.hash) == hash.bytes
  }

  /// What it means as the answer to a request; nil if it does not answer that.
  package func answer(to request: WalletRequest) -> WalletAnswer? {
    switch request {
    case .makeInvoice(let memo): decodedInvoice.map { .invoice($0.described(as: memo.text)) }
    case .pay(let invoice, _): proves(invoice.hash) ? .paid(feeMillisatoshis: fee) : nil
    case .lookUp(let hash): transfer(isListed: false).flatMap { $0.hash == hash ? .transfer($0) : nil }
    case .describe, .balance, .history: nil
    }
  }

  /// - Parameter isListed: whether it is from the history, which holds no unpaid invoices.
  package func transfer(isListed: Bool) -> WalletTransfer? {
    let invoice = decodedInvoice?.described(as: description ?? "")
    // coinos can list an id of its own as the hash.
    guard let hash = invoice?.hash ?? paymentHash.flatMap({ PaymentHash(hex: $0.lowercased()) }),
      let direction = type.flatMap(WalletTransfer.Direction.init)
    else { return nil }
    let seconds = min(max(0, createdAt ?? 0), Timestamp.maximum.seconds)
    return WalletTransfer(
      hash: hash, direction,
      state: direction == .incoming ? incomingState(isListed: isListed) : outgoingState(of: hash),
      time: invoice?.creationTime ?? Timestamp(seconds: seconds),
      millisatoshis: Int64(clamping: amount?.magnitude ?? 0), description: invoice?.description ?? description ?? "",
      feeMillisatoshis: fee)
  }

  /// LNbits gives no state, and a time of settlement to everything that is no longer pending.
  private var isClosed: Bool { settledAt.map { $0 > 0 } ?? false }

  /// A preimage proves nothing here, because a payee knows those of its unpaid invoices too.
  private func incomingState(isListed: Bool) -> WalletTransfer.State {
    switch state?.lowercased() {
    case "settled": .settled
    case nil where isClosed: isListed ? .settled : .closed
    default: .unknown
    }
  }

  /// `expired` says nothing: Alby Hub gives it to failed payments and to those that are under way.
  private func outgoingState(of hash: PaymentHash) -> WalletTransfer.State {
    guard !proves(hash) else { return .settled }
    switch state?.lowercased() {
    case "failed": return .failed
    case "pending", "accepted", "settled": return .underWay
    // LNbits fills the preimage of a failed payment with zeros.
    case nil where isClosed: return preimage == nil ? .underWay : .failed
    default: return .unknown
    }
  }
}
