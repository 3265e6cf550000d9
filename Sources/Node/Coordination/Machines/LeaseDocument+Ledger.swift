import Accounts
import Leases
import Market
import NodeAPI
import ProviderTerms
import Settlement
import WorkerProtocol

/// The part of a lease's document that follows from its trade and the ledger. Jobs decide by it.
extension LeaseDocument {
  /// The document of a trade. Where people hand the machine over, only time says anything about its state.
  package init(_ sale: Sale, role: Role, host: String, in ledger: LedgerCore, now: Timestamp) {
    let terms = sale.terms
    let state = State(of: sale, in: ledger, now: now)
    self.init(
      id: sale.trade, host: host, role: role, counterparty: role == .provider ? terms.buyer : terms.provider,
      state: state, gpuClass: terms.gpuClass, gpus: Int64(terms.gpus), startMs: terms.start,
      endMs: terms.end, priceMicros: terms.price.micros, totalMicros: terms.total.micros,
      currency: terms.currency)
    bid = terms.bid
    let first = ledger.sales(inRentalOf: sale)[0]
    rental = first.trade
    if first.trade != sale.trade { rentalBid = first.terms.bid }
    predatesRestore = ledger.predatesRestore(sale)
    interruptionNoticeMs = terms.notice?.duration
    let profile = ledger.profile(of: sale.trade)?.profile
    machine = profile?.machine(of: terms.gpuClass).map { MachineDocument($0, gpus: terms.gpus).worded }
    if role == .renter { providerName = profile?.name }
    self.terms = profile?.terms.map(ProviderTermsDocument.init)
    if terms.tier == .interruptible { self.terms?.restrictToInterruptibleHours() }
    self.terms = self.terms?.worded(currency: terms.currency)
    if let lease = ledger.leases.lease(sale.trade) {
      addStatus(of: lease, in: ledger, now: now)
    } else if state == .failed {
      isCancelled = true
      isAgreed = ledger.accounts.charge(of: sale)?.record.agreedEnd != nil
      reason = "the renter ended it"
    } else if ledger.canCancelByHand(sale, now: now) {
      costMicros = 0
      owesRest = false
    }
    let freeEnd = ledger.leases.rules.freeHoldEnd(of: sale)
    if state == .scheduled, costMicros == 0, terms.tier == .firm, now < freeEnd, freeEnd < terms.start {
      freeUntilMs = freeEnd
    }
  }

  /// Adds the state of a lease that a worker delivers, and what it costs its renter.
  private mutating func addStatus(of lease: LeaseView, in ledger: LedgerCore, now: Timestamp) {
    readyMs = lease.record.ready?.check?.time
    devices = (lease.record.ready?.ready.gpus ?? []).map(LeasedGPUDocument.init)
    speed = lease.record.speedReport
    ending = Ending(lease)
    // A failed path blames nobody, so there is nothing to agree on unless the renter says otherwise.
    if let ending, !ending.isPathFailure || lease.record.renterEndStatement != nil {
      isAgreed = lease.record.agreedEnd != nil
    }
    isLapsed = lease.record.hasLapsed
    filesLostMs = lease.filesLostAt
    if lease.record.isInterrupted { interruptionMs = lease.record.noticePeriod?.until ?? lease.endTime }
    earlyEnd = lease.earlyEnd.map(EarlyEndDocument.init)
    if filesLostMs != nil {
      earlyEnd = .used
      terms?.earlyEnd = .timeUsed
    }
    isEarlyEndAssumed = lease.isEarlyEndAssumed
    extendedBy = ledger.leases.successor(of: lease.sale)?.sale.trade
    reading = ReadingDocument(lease, claimedMicros: ledger.unconfirmedMicros(of: lease), isOver: isOver)
    setup = lease.record.setup.map { LeaseSetupDocument($0.setup) }
    if ledger.leases.keepsFiles(of: lease, now: now) {
      if lease.areFilesGone { areFilesGone = true } else { fetchEndMs = lease.fetchEnd }
    }
    guard role == .renter else { return }
    let cost = ledger.cost(of: lease, now: now)
    costMicros = cost.micros
    isCostFinal = cost.isFinal
    guard !isOver else { return }
    committedUntilMs = lease.committedUntil(ifEndedAt: now)
    owesRest = committedUntilMs != nil
    stopIdleMs = lease.idleLimitMilliseconds
  }
}

extension LeaseDocument.Ending {
  /// Nil unless the lease was ended early. If the two parties disagree, this is what this node has signed.
  package init?(_ lease: LeaseView) {
    let record = lease.record
    guard let time = lease.endTime,
      let signed = record.agreedEnd ?? record.endStatement(of: lease.own) ?? record.endStatement(of: lease.own.other)
    else { return nil }
    // An end is agreed when one party takes the blame and the other countersigns.
    let author: ProviderTerms.Party =
      signed.isAgreed ? signed.end.fault : signed.isSigned(by: .provider) ? .provider : .renter
    let reason: Reason =
      switch signed.end.reason {
      case .renterAbsent: .renterAbsent
      case .notAsSold: .notAsSold
      case .notPrepared: .notPrepared
      case .givenUp: .givenUp
      case .unpaid: .unpaid
      case .interrupted: .interrupted
      }
    self.init(timeMs: time, by: .init(author), fault: .init(signed.end.fault), reason: reason)
    if author == .provider, signed.end.isPathFailure { isPathFailure = true }
  }
}

extension LeaseDocument.Ending.Party {
  fileprivate init(_ party: ProviderTerms.Party) { self = party == .provider ? .provider : .renter }
}

extension LeaseState {
  /// The state's name in documents.
  package var name: String {
    switch self {
    case .scheduled: "scheduled"
    case .preparing: "preparing"
    case .ready: "ready"
    case .paused: "paused"
    case .withheld: "withheld"
    case .ended: "ended"
    case .failed: "failed"
    }
  }
}

extension EarlyEndDocument {
  package init(_ term: EarlyEndTerm) { self = term == .timeUsed ? .used : .window }
}

extension LeaseDocument.State {
  /// A trade that is delivered by hand goes by the clock, and fails only by being cancelled.
  package init(of sale: Sale, in ledger: LedgerCore, now: Timestamp) {
    if let lease = ledger.leases.lease(sale.trade) {
      self.init(name: lease.state(now: now).name)
    } else if let record = ledger.accounts.charge(of: sale)?.record, record.isByHand, record.hasEnd,
      record.reading == nil
    {
      self = .failed
    } else {
      self = now < sale.terms.start ? .scheduled : now < sale.terms.end ? .preparing : .ended
    }
  }
}
