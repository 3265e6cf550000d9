import Market
import NodeCrypto
import Payments
import Records
import Settlement
import Wire

/// What a party tells the provider to do about a claim. Of one signer's instructions of one kind, the latest counts.
public struct ClaimInstruction: Signable {
  /// The purpose of the party's signature.
  public static let domain = SigningDomain.claimInstruction

  /// What is to be done.
  public enum Action: Hashable, Sendable {
    /// Take a share or a pledge that is offered, and owe its price.
    case accept
    /// Decline what is offered, or withdraw one of our offers, resale or transfer.
    case cancel
    /// Sell a resale's hours at another price.
    case reprice(Price)
    /// Owe what is left of a pledge's debt, and free its hours once that is paid.
    case repay
    /// Sell the hours of a pledge that is overdue.
    case foreclose
    /// Offer a share to another node.
    case transfer(to: NodeID)
  }

  /// An action without its values.
  package enum Kind: UInt8, CaseIterable, Sendable {
    case accept = 1
    case cancel, reprice, repay, foreclose, transfer
  }

  public let claim: ClaimID
  /// What is to be done.
  public let action: Action
  /// When it was signed.
  public let time: Timestamp
  /// How often the claim had been transferred. An instruction does not apply after the next transfer.
  public let transferCount: Int

  package init(claim: ClaimID, action: Action, time: Timestamp, transferCount: Int) {
    self.claim = claim
    self.action = action
    self.time = time
    self.transferCount = transferCount
  }
}

extension ClaimInstruction.Action {
  package var kind: ClaimInstruction.Kind {
    switch self {
    case .accept: .accept
    case .cancel: .cancel
    case .reprice: .reprice
    case .repay: .repay
    case .foreclose: .foreclose
    case .transfer: .transfer
    }
  }
}

extension ClaimInstruction: WireCoded {
  /// The instruction as a message.
  public var wire: WireClaimInstruction {
    var wire = WireClaimInstruction()
    wire.claim = .init(claim.bytes)
    wire.kind = UInt32(action.kind.rawValue)
    wire.timeMs = time.wire
    wire.transfers = UInt32(transferCount)
    if case .reprice(let price) = action { wire.askMicros = UInt64(price.micros) }
    if case .transfer(let node) = action { wire.transferee = .init(node.bytes) }
    return wire
  }

  /// Reads an instruction.
  public init(wire: WireClaimInstruction) throws(DocumentError) {
    claim = try Field.identifier(wire.claim, "claim")
    time = try Field.time(wire.timeMs)
    transferCount = Int(wire.transfers)
    switch try Field.choice(wire.kind, "kind") as Kind {
    case .accept: action = .accept
    case .cancel: action = .cancel
    case .reprice: action = .reprice(Price(micros: try Field.number(wire.askMicros, "ask_micros", Payment.amounts)))
    case .repay: action = .repay
    case .foreclose: action = .foreclose
    case .transfer: action = .transfer(to: try Field.identifier(wire.transferee, "transferee"))
    }
    guard self.wire == wire else { throw .field("a field", value: "given", allowed: "only those of the kind") }
  }
}
