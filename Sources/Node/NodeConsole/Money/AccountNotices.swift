import NodeAPI

/// Decides what to tell a person of an account: what it newly waits for, and a payment that has become final.
public struct AccountNotices: Sendable {
  private var known: [String: AccountDocument]

  /// What `accounts` show is already known.
  public init(after accounts: [AccountDocument]) { known = Dictionary(accounts.map { ($0.node, $0) }) { $1 } }

  /// The lines for what is new.
  public mutating func news(_ account: AccountDocument, _ text: DocumentText) -> [String] {
    let before = known.updateValue(account, forKey: account.node)
    let told = before.map(text.tasks) ?? []
    // Automatic payments come every few minutes, so they are not news.
    func moved(_ account: AccountDocument) -> Int64 {
      let automatic = (account.voucherMicros ?? 0) + (account.lightningMicros ?? 0)
      return account.agreed.paidMicros + account.agreed.receivedMicros - automatic
    }
    let amount = moved(account) - (before.map(moved) ?? 0)
    return text.tasks(account).filter { !told.contains($0) }
      + (amount > 0 ? ["\(text.money(amount)) is paid. \(text.balance(account))"] : [])
  }
}
