import Channels
import Claims
import Gossip
import Leases
import Lightning
import LightningPayments
import Market
import NodeCore
import NodeCrypto
import Payments
import Profiles
import Records
import Settlement

/// What happens to a node's ledger.
public enum LedgerEvent: Sendable {
  /// The node has started. It is the first event.
  case start
  /// The owner has changed the policy.
  case policy(MoneyPolicy)
  /// A trade of this node, under any of its keys, has settled.
  case traded(Sale, Receipt)
  /// This was the provider's profile when this node proposed a trade that has now settled.
  case proposedUnder(SignedProfile, TradeID)
  /// This is a node's latest profile.
  case profile(SignedProfile)
  /// Something has happened to a lease: the worker reports, a check has ended, or the owner acts.
  case lease(LeaseEvent)
  /// The rows of ``LedgerEffect/write(_:_:)`` are on disk, where they survive a loss of power.
  case written(WriteToken)
  /// A node is connected, and has said how it delivers.
  case greeted(NodeID, Delivery)
  /// A node has sent a message.
  case received(CounterpartyMessage, from: NodeID)
  /// The owner wants a node's present conditions; to pay it, the account is opened.
  case asked(NodeID, opens: Bool)
  /// A bid buys the hours after a lease, or with nil a new machine. It has left the book by `expiry`.
  case extends(OrderID, lease: TradeID?, expiry: Timestamp)
  /// One of our offers sells on the hours of a purchase that is delivered by hand.
  case sublet(OrderID, of: TradeID)
  /// The feeds say that another node's key has taken over from an earlier one.
  case handedOver(from: NodeID, to: NodeID)
  /// The feeds say which keys this node had before, when each was replaced, and whether its own feed lacks its beginning.
  case history(formerKeys: [NodeID], replacedAt: [NodeID: Timestamp])
  /// The node has begun or has finished looking for the end of its own feed.
  case feedRecovering(Bool)
  /// This node has placed an offer for a claim's hours.
  case listed(OrderID, for: ClaimID)
  /// None of a claim's offers can trade any more. They have made this many trades.
  case delisted(ClaimID, sales: Int)
  /// The machines cannot deliver these hours of ``LedgerCore/claimedLeases``, and can deliver all others.
  case outages([TradeID: Timetable])
  /// A wallet has started, or has read the chain.
  case wallet(WalletReport)
  /// The wallets have stopped, because the chain in the settings has changed.
  case walletsClosed
  /// Something has happened to the Lightning wallet, or to what it has to pay.
  case lightning(LightningEvent)
  /// The store has turned out to be a backup, a copy or empty.
  case restored
  /// The node has begun to rest, or to wake.
  case resting(Bool)
  /// ``LedgerCore/nextWake`` has come.
  case timer
  /// Some seconds have passed. These nodes are connected.
  case tick(connected: Set<NodeID>)
}

/// What a node's ledger wants done.
public enum LedgerEffect: Sendable {
  /// Write rows in one transaction, after all earlier ones. With a token, report it by ``LedgerEvent/written(_:)``.
  case write([StoredRow], WriteToken?)
  /// Send a message. It may be lost.
  case send(CounterpartyMessage, to: NodeID)
  /// A node has sent what no honest node sends.
  case refuse(NodeID, DocumentError)
  /// Do something for a lease: use the worker, look at a machine, or tell the user.
  case lease(LeaseEffect)
  /// A rented lease needs its first setup; comes back as ``LeaseEvent/setUp(_:)``.
  case needsSetup(TradeID)
  /// A sale of this node's present key has become known.
  case sold(Sale)
  /// A sale without a lease is cancelled, which frees its hours.
  case cancelled(Sale)
  /// Publish that both parties have signed a lease as the provider's failure. After a restart it is repeated.
  case publish(BrokenLease)
  /// A renter has announced a deposit, or a claim has made a payment due. Have the wallet run a round.
  case wakeWallet
  /// Ask the Lightning wallet, and report its answer or its silence by ``LightningEvent/answered(_:_:)``.
  case callWallet(LightningCall)
  /// Trade within these limits.
  case limits(CreditLimits)
}

/// Names a write, so that the ledger knows what is on disk when it is done.
public struct WriteToken: Sendable {
  enum Subject: Sendable {
    case lease(TradeID, Charge?)
    case account(NodeID)
  }

  let subject: Subject
  let revision: Int
}
