import Channels
import Claims
import Leases
import Lightning
import LightningPayments
import NodeCore
import NodeCrypto
import Payments
import ProviderTerms
import Records

/// What happens to a node's accounts.
enum AccountEvent: Sendable {
  /// The owner has set the policy.
  case policy(MoneyPolicy)
  /// A trade has settled, or documents of its lease are on disk.
  case charged(Charge)
  /// What a sold lease costs the provider has changed.
  case booked(Booking)
  /// The owner wants a node's present conditions; to pay it, the account is opened.
  case asked(NodeID, opens: Bool)
  /// The rows of ``AccountEffect/write(_:of:revision:)`` are on disk.
  case written(NodeID, revision: Int)
  /// A node has sent a message.
  case received(AccountMessage, from: NodeID)
  /// A node is connected.
  case met(NodeID)
  /// The feeds say that a key has taken over from another.
  case handedOver(from: NodeID, to: NodeID)
  /// A wallet has started, or has read the chain.
  case wallet(WalletReport)
  case lightning(LightningEvent)
  /// Time has passed; due every few seconds.
  case timer
}

/// What a node's accounts want done.
enum AccountEffect: Sendable {
  /// Write rows in one transaction, and report it.
  case write([StoredRow], of: NodeID, revision: Int)
  /// Write rows on which nothing waits.
  case note([StoredRow])
  /// Send a message. It may be lost.
  case send(AccountMessage, to: NodeID)
  /// A node has sent what no honest node sends.
  case refuse(NodeID, DocumentError)
  /// A charge has come back from the other node.
  case recovered(Charge)
  /// A provider has stated what ending early costs.
  case termStated(EarlyEndTerm, by: NodeID)
  /// The cover of a sold lease has changed.
  case cover(TradeID)
  /// A renter has announced a deposit, or a claim has made a payment due.
  case wakeWallet
  /// Ask the Lightning wallet.
  case callWallet(LightningCall)
  /// The documents of a claim, or something that it depends on, have changed.
  case claimChanged(ClaimID)
  /// The account with a node was compared after a restore. Leases and claims that waited for that can continue.
  case compared(NodeID)
  /// With whom the node may trade has changed.
  case limits(CreditLimits)
}
