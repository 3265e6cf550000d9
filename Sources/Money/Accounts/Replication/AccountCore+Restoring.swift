import Leases
import Market
import NodeCrypto
import Payments
import Records
import Settlement

/// Loading accounts from the store, and telling whether they are complete after a restore.
extension AccountCore {
  /// Takes the stored parts of all accounts.
  mutating func load(_ messages: [AccountMessage], now: Timestamp) {
    for entry in messages.flatMap(\.sortedEntries) {
      guard let node = counterparty(of: entry.parties) else { continue }
      ensureAccount(with: node)
      accounts[node]?.open(isStored: true)
      if let charge = entry.charge { absorb(charge, now: now) } else { accounts[node]?.absorb(entry) }
    }
    fileClaims(among: messages.flatMap(\.sortedEntries))
    for (node, account) in accounts.sorted(by: { $0.key < $1.key }) where !account.record.channels.isEmpty {
      noteVouchers(among: account.record.entries, in: node, now: now)
    }
    // The latest conditions keep a number that has been given twice.
    let conditions = messages.flatMap(\.conditions.values)
      .sorted {
        ($0.statement.time, $0.signer, $0.statement.reader) > ($1.statement.time, $1.signer, $1.statement.reader)
      }
    for signed in conditions {
      let reader = signed.statement.reader
      guard let node = counterparty(of: (signed.signer, reader)) else { continue }
      ensureAccount(with: node)
      accounts[node]?.open(isStored: true)
      if signed.signer == own || reader == own { accounts[node]?.absorb(signed) }
      if ownKeys.contains(signed.signer), accounts[node]?.number == 0, numbers.reserve(signed.statement.number) {
        accounts[node]?.number = signed.statement.number
      }
    }
  }

  /// The last moment of which the accounts know by this node's own clock.
  var latestKnownTime: Timestamp {
    let times = accounts.values.flatMap { account in
      // A lease that was given back has a reading that is dated at the end of its window.
      let readings = account.journal.charges.values.compactMap { charge in
        charge.reading.map { min($0.time, charge.stopTime) }
      }
      return readings + [account.record.conditions[own]?.statement.time ?? .zero]
    }
    return times.max() ?? .zero
  }

  /// Puts every account in doubt until it has been compared.
  mutating func noteRestore(_ restore: Restore) {
    self.restore = restore
    claims.reconsiderAll()
    for node in accounts.keys {
      var recovery = Recovery()
      for charge in accounts[node]?.journal.charges.values ?? [:].values {
        recovery.note(charge, after: restore, policy.rules)
      }
      accounts[node]?.recovery = recovery
      accounts[node]?.comparison = Comparison()
      accounts[node]?.nextCall = .zero
      accounts[node]?.compareAgain()
    }
  }

  /// Notes that this node has seen all of the other's record for the first time since the restore.
  func noteComparison(of account: inout Account, into effects: inout [AccountEffect]) {
    // Until the feed is back, entries under this node's former keys are refused.
    let hasSeenAll = account.replica.isShared || (account.comparison.isFinished && !isFeedRecovering)
    guard hasSeenAll, account.replica.isDurable else { return }
    advanceRecovery(of: &account, to: .compared, into: &effects)
  }

  func advanceRecovery(of account: inout Account, to stage: Recovery.Stage, into effects: inout [AccountEffect]) {
    guard let restore, account.recovery.stage.map({ $0 < stage }) ?? true else { return }
    // An account that is not stored is compared again after a restart.
    guard account.isOpen || !account.isStranger || stage == .accepted else { return }
    account.recovery.stage = stage
    effects.append(.note([StoredRow(recoveryOf: account.node, stage: stage, after: restore)]))
    effects.append(.compared(account.node))
  }

  /// Whether a restore is so recent that what comes back can still change finished leases and claims.
  func isRecovering(now: Timestamp) -> Bool {
    restore.map { now < $0.time + 2 * Self.claimRecoveryMilliseconds } ?? false
  }

  /// Why the balance with a node may be incomplete; nil when there is no reason to think so.
  public func doubt(about node: NodeID) -> Doubt? { accounts[presentKey(of: node)].flatMap(doubt(about:)) }

  func doubt(about account: Account) -> Doubt? {
    restore.flatMap { account.doubt(after: $0, ownKeys: ownKeys) }
  }
}
