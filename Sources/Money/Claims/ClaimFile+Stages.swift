import Leases
import Market
import NodeCrypto
import Settlement

/// The provider's decisions about a claim: from its status, its parties' instructions and the facts to its next status.
extension ClaimFile {
  /// How long a beneficiary has to accept, and then as long again to pay.
  static let answerMilliseconds: TimeSpan = 7 * 86_400_000
  /// For how long after its hours a pledge can still be repaid through the provider.
  private static let lateRepaymentMilliseconds: TimeSpan = 30 * 86_400_000

  /// The first status.
  ///
  /// - Parameter refusal: why the provider does not record the claim; nil if it does.
  package func firstStatus(refusal: String?, now: Timestamp) -> ClaimStatus {
    var status = ClaimStatus(claim: id, stage: .unsecured, registeredAt: now)
    if let refusal {
      status.close(.refused, note: refusal, at: now)
    } else if claim.kind == .resale {
      status.activate(at: now)
    } else if claim.kind == .share {
      status.offer(at: now)
    }
    return status
  }

  /// The status that follows from another one. Its revision is unchanged.
  package func advanced(_ current: ClaimStatus, by facts: ClaimFacts) -> ClaimStatus {
    var status = current
    status.distributedMicros = max(status.distributedMicros, postedMicros)
    // Before the stage changes, because the end of a lease treats open and closed claims differently.
    updateHours(in: &status, facts)
    reclaimHours(in: &status, facts)
    while true {
      let before = status.stage
      advanceStage(of: &status, facts)
      if status.stage == before { break }
    }
    updateHours(in: &status, facts)
    let isCutOff = cutoff(in: status) < claim.end
    if status.outcome == nil || (isCutOff && current.outcome == nil) {
      status.note = hoursNote(for: status, facts) ?? ""
    }
    return status
  }

  private func advanceStage(of status: inout ClaimStatus, _ facts: ClaimFacts) {
    let now = facts.time
    switch status.stage {
    case .unsecured, .offered, .accepted: negotiate(&status, facts)
    case .active where claim.kind == .resale: followResale(&status, facts)
    case .active where claim.kind == .share: followShare(&status, facts)
    case .active, .foreclosed: followPledge(&status, facts)
    case .closing:
      guard facts.isDelisted || now >= claim.end else { return }
      status.stage = .closed
      status.closedAt = now
    case .closed: break
    }
  }

  /// The instruction of a kind that an owner has given since the last transfer.
  private func instruction(_ kind: ClaimInstruction.Kind, of node: NodeID, _ status: ClaimStatus, _ facts: ClaimFacts)
    -> ClaimInstruction?
  {
    let latest = instruction(kind, by: facts.keys(node))?.statement
    return latest?.transferCount == status.transfers.count ? latest : nil
  }

  // MARK: Before it is in force

  private func negotiate(_ status: inout ClaimStatus, _ facts: ClaimFacts) {
    let now = facts.time
    let deadline = deadline(of: status, facts.rules)
    // A provider that decides late must not charge for pledged hours, which all come after the deadline.
    let closingTime = min(now, deadline)
    if facts.failureTime != nil || facts.isUnderFormerKey {
      status.close(.withdrawn, note: "the provider cannot deliver the hours", at: closingTime)
    } else if status.stage == .accepted, claim.priceMicros == 0 || facts.chargeProgress[.price] == .paid {
      // Money that has arrived counts before any instruction, so that neither side can back out of a deal that is paid.
      status.activate(at: now)
    } else if status.stage == .accepted, facts.chargeProgress[.price] == .clearing {
      return
    } else if instruction(.cancel, of: claim.grantor, status, facts) != nil {
      status.close(.withdrawn, at: closingTime)
    } else if instruction(.cancel, of: claim.beneficiary, status, facts) != nil {
      status.close(.declined, at: closingTime)
    } else if facts.lease?.earlyEnding != nil {
      status.close(.withdrawn, note: "the lease has ended", at: closingTime)
    } else if now >= deadline {
      let missing = status.stage == .unsecured ? "the hours were not paid for" : "it was not accepted and paid"
      status.close(.expired, note: "\(missing) in time", at: deadline)
    } else if status.stage == .unsecured, facts.chargeProgress[.hours] == .paid {
      status.offer(at: now)
    } else if status.stage == .offered, instruction(.accept, of: claim.beneficiary, status, facts) != nil {
      status.stage = .accepted
      status.acceptedAt = now
    }
  }

  /// When a claim that is not in force expires.
  public func deadline(of status: ClaimStatus, _ rules: LeaseRules) -> Timestamp {
    let since = status.acceptedAt ?? status.offeredAt
    let deadline = since.map { $0 + Self.answerMilliseconds } ?? status.registeredAt + rules.coverWithinMilliseconds
    return min(deadline, claim.loan?.dueTime ?? claim.end)
  }

  // MARK: In force

  private func followResale(_ status: inout ClaimStatus, _ facts: ClaimFacts) {
    if case .reprice(let price)? = instruction(.reprice, of: claim.grantor, status, facts)?.action {
      status.ask = price
    }
    if facts.time >= claim.end {
      status.close(.completed, at: facts.time)
    } else if facts.time >= cutoff(in: status) || instruction(.cancel, of: claim.grantor, status, facts) != nil {
      status.beginClosing(.withdrawn)
    } else if facts.lease?.earlyEnding?.isAbandoned == false {
      status.beginClosing(.withdrawn, note: "the lease has ended, and its remaining hours are not owed")
    }
  }

  private func followPledge(_ status: inout ClaimStatus, _ facts: ClaimFacts) {
    let now = facts.time
    let debt = max(0, (claim.capMicros ?? 0) - status.distributedMicros)
    if status.repaymentAt == nil, debt > 0, instruction(.repay, of: claim.grantor, status, facts) != nil {
      status.repaymentAt = now
      status.repaymentMicros = debt
    }
    if facts.chargeProgress[.repayment] == .paid { status.repaidMicros = min(status.repaymentMicros, debt) }
    let isDue = claim.loan.map { now >= $0.dueTime } ?? false
    let isOverdue = isDue && facts.chargeProgress[.repayment] != .clearing
    if status.repaidMicros >= debt {
      if status.stage == .foreclosed { status.beginClosing(.repaid) } else { status.close(.repaid, at: now) }
    } else if now >= claim.end + Self.lateRepaymentMilliseconds {
      status.close(.completed, at: now)
    } else if status.stage == .active, isOverdue, instruction(.foreclose, of: beneficiary, status, facts) != nil {
      status.stage = .foreclosed
      status.foreclosedAt = now
    }
  }

  private func followShare(_ status: inout ClaimStatus, _ facts: ClaimFacts) {
    let isCapReached = claim.capMicros.map { status.distributedMicros >= $0 } ?? false
    guard !isCapReached, facts.time < claim.end else {
      status.transferee = nil
      return status.close(.completed, at: facts.time)
    }
    let transferee = transferee(in: status, facts)
    if let transferee, transferee == status.transferee, latestAnswer(of: transferee, status, facts)?.action == .accept {
      status.transfers.append(ClaimStatus.Transfer(beneficiary: transferee, time: facts.time))
      status.transferee = nil
    } else {
      status.transferee = transferee
    }
  }

  /// The node to which the beneficiary has offered its share, unless either of them has called that off.
  private func transferee(in status: ClaimStatus, _ facts: ClaimFacts) -> NodeID? {
    let holder = status.transfers.last?.beneficiary ?? claim.beneficiary
    guard status.transfers.count < ClaimStatus.maximumTransfers,
      let offer = instruction(.transfer, of: holder, status, facts), case .transfer(let node) = offer.action,
      !facts.keys(claim.provider).contains(node), !facts.keys(holder).contains(node)
    else { return nil }
    let isCalledOff = [holder, node].contains { party in
      latestAnswer(of: party, status, facts).map { $0.action == .cancel && $0.time > offer.time } ?? false
    }
    return isCalledOff ? nil : node
  }

  private func latestAnswer(of node: NodeID, _ status: ClaimStatus, _ facts: ClaimFacts) -> ClaimInstruction? {
    [.accept, .cancel].compactMap { instruction($0, of: node, status, facts) }.max { $0.time < $1.time }
  }
}

extension ClaimStatus {
  fileprivate mutating func offer(at time: Timestamp) {
    stage = .offered
    offeredAt = time
  }

  fileprivate mutating func activate(at time: Timestamp) {
    stage = .active
    activatedAt = time
  }

  fileprivate mutating func beginClosing(_ outcome: Outcome, note: String = "") {
    stage = .closing
    self.outcome = outcome
    self.note = note
  }

  fileprivate mutating func close(_ outcome: Outcome, note: String = "", at time: Timestamp) {
    beginClosing(outcome, note: note)
    stage = .closed
    closedAt = time
  }
}
