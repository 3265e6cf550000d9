import EVM
import Market

/// The node around a wallet.
public protocol WalletHost {
  /// Gives the ledger a report, and returns what it needs in the light of it.
  func demand(after report: WalletReport) -> WalletDemand

  /// Stores the memory, if it has changed.
  func save(_ memory: WalletMemory)
}

/// One round of a wallet: read the chain, tell the ledger, and send at most one transaction. The node and the simulator
/// both run it.
extension WalletCore {
  private static let collectionsPerBatch = 10

  /// Runs a round. It may be cut short at any point.
  public mutating func runRound(on chain: some Chain, host: some WalletHost, now: Timestamp) {
    noteRound(now: now)
    follow(host.demand(after: report(isFresh: false)), now: now)
    do {
      var snapshot = try chain.snapshot(query(now: now))
      snapshot.priorityFee = max(snapshot.priorityFee, policy.leastPriorityFee)
      try observe(snapshot, now: now)
      let demand = host.demand(after: report(isFresh: true))
      reviewOutgoing(demand, now: now)
      reviewIncoming(demand, now: now)
      reviewSponsored(demand)
      authorizeDeposit(demand, snapshot, now: now)
      requestedRefunds = refundRequests(demand, chainTime: snapshot.time)
      let isEmptied = isEmptied(demand)
      if isEmptied { memory.destination = nil }
      isHandingOver = successor != nil && !isEmptied
      if maySend(snapshot, now: now) { try sendNext(demand, snapshot, on: chain, host: host, now: now) }
      outage = nil
      finder.search(chain, for: &memory, now: now)
    } catch {
      outage = Outage(error, continuing: outage, now: now)
    }
    host.save(memory)
  }

  /// Sends the most pressing transaction that passes its simulation. If one is stuck, this replaces it, with whatever
  /// is most pressing by now.
  private mutating func sendNext(
    _ demand: WalletDemand, _ snapshot: ChainSnapshot, on chain: some Chain, host: some WalletHost, now: Timestamp
  ) throws(ChainError) {
    let claims = redemptions(demand, chainTime: snapshot.time, now: now).map { WalletAction.claim([$0]) }
    let others = [
      deposits(demand, now: now), payouts(snapshot), refunds(demand, now: now),
      withdrawals(demand, chainTime: snapshot.time), transfers(demand, snapshot),
      sponsoredDeposits(demand, chainTime: snapshot.time, now: now),
    ].flatMap { $0 }
    let due = Set((claims + others).map(\.subject))
    obstacles = obstacles.filter { due.contains($0.key) || now < $0.value.retryAt }

    // One bad claim would revert the whole batch.
    var batch: [Redemption] = []
    for claim in claims where batch.count < Self.collectionsPerBatch {
      if try simulate(call(for: claim, snapshot), on: chain, now: now) != nil { batch += claim.redemptions }
    }
    for action in (batch.isEmpty ? [] : [.claim(batch)]) + others {
      let call = call(for: action, snapshot)
      guard let gas = try simulate(call, on: chain, now: now) else { continue }
      let transaction: EVMTransaction
      do {
        transaction = try sign(call, estimatedGas: gas, snapshot, now: now)
      } catch {
        block(action.subject, by: error, now: now)
        continue
      }
      host.save(memory)
      try submit(transaction, making: call, to: chain, now: now)
      return
    }
  }

  /// - Returns: the gas that a call needs; nil if it fails, or has failed a moment ago.
  private mutating func simulate(_ call: WalletCall, on chain: some Chain, now: Timestamp) throws(ChainError) -> Int64?
  {
    let subject = call.action.subject
    guard now >= obstacles[subject]?.retryAt ?? .zero else { return nil }
    do {
      return try chain.estimateGas(call)
    } catch {
      guard case .refused(let reason) = error else { throw error }
      block(subject, by: .reverts(reason), now: now)
      return nil
    }
  }

  private mutating func submit(
    _ transaction: EVMTransaction, making call: WalletCall, to chain: some Chain, now: Timestamp
  ) throws(ChainError) {
    do {
      try chain.submit(transaction, making: call)
      noteSubmission(rejection: nil, now: now)
    } catch {
      guard case .refused(let reason) = error else { throw error }
      noteSubmission(rejection: reason, now: now)
    }
  }
}
