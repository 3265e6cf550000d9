import NodeCrypto
import Payments

/// What ``AccountPayer`` may read of a node's accounts.
///
/// It holds copies, so it must be gone before the accounts change, or they would copy their history.
struct PayerContext {
  let identity: Identity
  let network: NetworkID
  let currency: String
  let ownKeys: [NodeID]
  let policy: MoneyPolicy
  let credit: CreditCore
  let restore: Restore?
  /// The account that is being changed may be missing.
  let accounts: [NodeID: Account]

  var own: NodeID { identity.nodeID }

  /// All accounts, with the one that is being changed.
  func accounts(with account: Account) -> [Account] { accounts.values.filter { $0.node != account.node } + [account] }

  func dues(in account: Account) -> AccountDues {
    let doubt = restore.flatMap { account.doubt(after: $0, ownKeys: ownKeys) }
    return AccountDues(account: account, restore: restore, doubt: doubt, holdsPayouts: policy.holdsPayouts)
  }
}
