import Leases
import NodeCrypto

/// What happens to a node's accounts.
public enum AccountEvent: Sendable {
  /// The owner has set the policy. It is the first event.
  case policy(MoneyPolicy)
  /// A trade with this node is settled.
  case traded(NodeID)
  /// A lease's documents are on disk.
  case charged(Charge)
  /// The owner wants a node's present conditions; to pay it, the account is opened.
  case asked(NodeID, opens: Bool)
  /// What ``AccountEffect/keep(_:with:)`` gave is on disk.
  case kept(AccountRecord, with: NodeID)
  /// A node has sent a message.
  case received(AccountMessage, from: NodeID)
  /// A node is connected.
  case met(NodeID)
  /// The feeds say that a key has taken over from another.
  case handedOver(from: NodeID, to: NodeID)
  /// Time has passed; due every few seconds.
  case timer
}

/// What a node's accounts want done.
public enum AccountEffect: Equatable, Sendable {
  /// Write the account with a node to the disk, in the place of what was kept before.
  case keep(AccountMessage, with: NodeID)
  /// Send a message. It may be lost.
  case send(AccountMessage, to: NodeID)
  /// Let leases and orders go by this.
  case standing(Standing, of: NodeID)
  /// A node has sent what no honest node sends.
  case refuse(NodeID, DocumentError)
}

/// What follows for leases and orders from what is open with a node.
public struct Standing: Hashable, Sendable {
  /// Its credit with this node.
  public internal(set) var credit = CreditLevel.enough
  /// Whether this node sells to it.
  public internal(set) var sells = true
  /// Whether this node buys from it.
  public internal(set) var buys = true
}
