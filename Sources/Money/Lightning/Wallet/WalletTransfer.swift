import Market

/// A payment as a wallet has recorded it.
public struct WalletTransfer: Hashable, Sendable {
  public enum Direction: String, CaseIterable, Sendable {
    case incoming, outgoing
  }

  /// What the record proves. Wallets use the same words for different things, so this is not their own state.
  public enum State: Sendable {
    /// An outgoing payment comes with its preimage, or an incoming one has arrived.
    case settled
    /// An outgoing payment is under way, or is said to have arrived without its preimage.
    case underWay
    /// An outgoing payment has failed.
    case failed
    /// An invoice is either paid or cancelled. Only a paid one is in the history.
    case closed
    case unknown
  }

  public let hash: PaymentHash
  public let direction: Direction
  public let state: State
  /// When it, or its invoice, was made.
  public let time: Timestamp
  /// Nil unless it is between two nodes, the wallet has its description, and it is of the amount that this says.
  public let memo: InvoiceMemo?
  /// The routing fee, if the wallet states it.
  public let feeMillisatoshis: Int64?

  public init(
    hash: PaymentHash, _ direction: Direction, state: State, time: Timestamp, millisatoshis: Int64, description: String,
    feeMillisatoshis: Int64? = nil
  ) {
    self.hash = hash
    self.direction = direction
    self.state = state
    self.time = time
    self.feeMillisatoshis = feeMillisatoshis
    memo = InvoiceMemo(description).flatMap { $0.isCovered(byMillisatoshis: millisatoshis) ? $0 : nil }
  }
}
