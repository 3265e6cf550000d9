import Claims
import Leases
import Market
import NodeCrypto
import Payments
import Settlement

/// What the owner can do about a claim now.
public enum ClaimAction: String, CaseIterable, Sendable {
  case accept, decline, withdraw, reprice, repay, foreclose, transfer
}

/// This node's part in a claim.
public enum ClaimRole: Sendable {
  /// It has granted the claim: a seller, a borrower, or a provider that shares its earnings.
  case grantor
  /// It receives the proceeds of another node's claim, or has been offered them.
  case beneficiary
  /// It has transferred its share.
  case formerBeneficiary
  /// It only records the claim.
  case provider
}

extension AccountCore {
  /// This node's part in a claim; nil if it has none.
  public func role(in file: ClaimFile) -> ClaimRole? {
    if ownKeys.contains(file.claim.grantor) { return .grantor }
    if provides(file.claim) { return .provider }
    // Without a status, only the node that sent it says that the claim exists.
    guard let status = file.status else { return nil }
    if ownKeys.contains(file.beneficiary) || status.transferee.map(ownKeys.contains) == true { return .beneficiary }
    return file.beneficiaries.contains(where: ownKeys.contains) ? .formerBeneficiary : nil
  }

  /// Whether all that this node has signed about a claim is on disk.
  public func isStored(_ file: ClaimFile) -> Bool {
    let other = provides(file.claim) ? file.claim.beneficiary : file.claim.provider
    return accounts[presentKey(of: other)]?.replica.isDurable ?? true
  }

  /// What this node has to pay the provider before a claim can advance, in micro-units; nil if it waits for nothing.
  ///
  /// The amount is enough however long the payment takes. So it does not count on an advance that leases will need.
  public func payableMicros(for file: ClaimFile, now: Timestamp) -> Int64? {
    guard let key = file.awaitedPosting?.key, ownKeys.contains(key.party) else { return nil }
    let provider = file.claim.provider
    let journal = journal(of: provider)
    let limit = conditions(of: provider)?.limitMicros ?? 0
    // A refund that is under way will not be there to pay the charge.
    let owed = lightningStatus.returningMicros(from: provider) - journal.agreed.net
    let risk = journal.creditTaken + ResaleRisk(of: own, at: provider, in: self, nil, now: now).undiscountedMicros
    guard max(owed, risk - limit) > journal.unconfirmed.paid else { return nil }

    let advance = (journal.claimPostings[key]?.statement.micros ?? 0) - owed
    let neededByLeases = journal.bookedMicros + journal.unconfirmed.bought - limit
    let payable = owed + max(0, min(advance, neededByLeases)) - journal.unconfirmed.paid
    return payable > 0 ? payable : nil
  }

  /// Whether a claim waits for a charge that this node has already paid, so that the provider advances it in a moment.
  public func isAboutToAdvance(_ file: ClaimFile, now: Timestamp) -> Bool {
    guard let key = file.awaitedPosting?.key, ownKeys.contains(key.party) else { return false }
    return payableMicros(for: file, now: now) == nil
  }

  /// What this node owes the parties of its claims and no wallet can pay, by ascending nodes.
  public var payoutsByHand: [(node: NodeID, micros: Int64)] {
    claims.accounts.sorted().compactMap { node in
      guard let account = accounts[node], account.journal.agreed.payable > 0 || account.journal.agreed.sold > 0 else {
        return nil
      }
      let asset = account.theirConditions?.deposits?.asset
      let refundMicros = lightningStatus.automaticRefundMicros(to: account)
      let micros = dues(in: account).owedMicros - refundMicros
      guard micros > 0, !wallets.reports.values.contains(where: { $0.asset == asset }) else { return nil }
      return claims.contains(with: node) { provides($0.claim) } ? (node, micros) : nil
    }
  }

  /// What a wallet pays the parties of this node's claims as soon as the owner releases it, by ascending nodes.
  public var heldPayouts: [(node: NodeID, micros: Int64)] {
    guard policy.holdsPayouts else { return [] }
    let byHand = Set(payoutsByHand.map(\.node))
    return Set(claims.accounts).subtracting(byHand).sorted().compactMap { node in
      guard let dues = accounts[node].map(dues(in:)), dues.owedMicros > dues.payableMicros else { return nil }
      return (node, dues.owedMicros - dues.payableMicros)
    }
  }

  /// What to pay a node if the owner names no amount. It is enough for the claims that wait for this node's money, and a
  /// payout leaves out what that node has paid in advance.
  public func suggestedPaymentMicros(to payee: NodeID, now: Timestamp) -> Int64 {
    let node = presentKey(of: payee)
    let journal = journal(of: node)
    let payout = payoutsByHand.first { $0.node == node }
    let onItsWay = journal.unconfirmed.paid + (accounts[node]?.reservedMicros ?? 0)
    let owed = payout?.micros ?? -journal.agreed.net - onItsWay
    return claims.openClaims(with: node).compactMap { payableMicros(for: $0, now: now) }.reduce(owed, max)
  }

  /// What the owner can do about a claim now.
  public func actions(for file: ClaimFile, now: Timestamp) -> [ClaimAction] {
    let kind = file.claim.kind
    let stage = file.status?.stage ?? (kind == .resale ? .active : .unsecured)
    func hasGiven(_ instruction: ClaimInstruction.Kind) -> Bool {
      file.instruction(instruction, by: Set(ownKeys)) != nil
    }
    switch (role(in: file), kind) {
    case (.grantor, .resale):
      return stage == .active && !hasGiven(.cancel) ? [.reprice, .withdraw] : []
    case (.grantor, _) where stage < .active:
      return hasGiven(.cancel) ? [] : [.withdraw]
    case (.grantor, .pledge):
      return stage <= .foreclosed && !hasGiven(.repay) ? [.repay] : []
    case (.beneficiary, _) where stage < .active:
      return hasGiven(.cancel) ? [] : hasGiven(.accept) ? [.decline] : [.accept, .decline]
    case (.beneficiary, .pledge):
      let isOverdue = file.claim.loan.map { now >= $0.dueTime } ?? false
      return stage == .active && isOverdue && now < file.claim.end && !hasGiven(.foreclose) ? [.foreclose] : []
    case (.beneficiary, .share) where stage == .active:
      guard ownKeys.contains(file.beneficiary) else { return [.accept, .decline] }
      guard file.status?.transferee == nil else { return [.withdraw] }
      return file.beneficiaries.count <= ClaimStatus.maximumTransfers ? [.transfer] : []
    default: return []
    }
  }
}

extension LedgerCore {
  /// Signs an instruction. It takes effect when the provider has it.
  ///
  /// - Parameters:
  ///   - ask: the new price, to reprice.
  ///   - transferee: the other node, to transfer.
  public mutating func perform(
    _ action: ClaimAction, on id: ClaimID, ask: Price? = nil, transferee: NodeID? = nil, now: Timestamp,
    into effects: inout [LedgerEffect]
  ) throws(ClaimRefusal) {
    guard let file = accounts.claims[id] else { throw ClaimRefusal("the claim was not found") }
    let claim = file.claim
    let allowed = accounts.actions(for: file, now: now)
    guard allowed.contains(action) else {
      let isEarly = action == .foreclose && now < claim.loan?.dueTime ?? .zero
      let possible = allowed.isEmpty ? "" : "; you can " + allowed.map(\.rawValue).joined(separator: " or ") + " it"
      throw ClaimRefusal(
        isEarly ? "the loan is not due yet" : "you cannot \(action) this \(claim.kind) now\(possible)")
    }
    let instruction = ClaimInstruction(
      claim: id, action: try instruction(for: action, on: file, ask: ask, transferee: transferee),
      time: max(now, file.latestInstructionTime(by: Set(accounts.ownKeys)) + 1),
      transferCount: file.status?.transfers.count ?? 0)
    // The key under which the account has the claim, which may be an earlier one of this node's.
    let party = (file.parties + file.beneficiaries).first(where: accounts.ownKeys.contains) ?? claim.beneficiary
    let document = ClaimRecord.instruction(instruction.signed(by: accounts.identity, network: accounts.network))
    sign([document], of: claim, as: party, now: now, into: &effects)
  }

  private func instruction(for action: ClaimAction, on file: ClaimFile, ask: Price?, transferee: NodeID?)
    throws(ClaimRefusal) -> ClaimInstruction.Action
  {
    switch action {
    case .accept: return .accept
    case .decline, .withdraw: return .cancel
    case .repay: return .repay
    case .foreclose: return .foreclose
    case .reprice:
      guard let ask, Payment.amounts.contains(ask.micros) else { throw ClaimRefusal("the new price is required") }
      return .reprice(ask)
    case .transfer:
      guard let transferee, !accounts.keys(of: file.claim.provider).union(accounts.ownKeys).contains(transferee) else {
        throw ClaimRefusal("a share cannot be transferred to its provider or to yourself")
      }
      return .transfer(to: transferee)
    }
  }

  /// The open pledge that keeps the owner from ending a lease; nil if there is none.
  public func pledge(blockingEndOf lease: LeaseView) -> ClaimFile? {
    guard lease.own == .renter else { return nil }
    return accounts.claims(on: lease.sale).first { $0.isOpen && $0.claim.kind == .pledge }
  }
}
