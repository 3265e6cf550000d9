import Market
import ProviderTerms

/// How far a lease has come: a function of the receipt's terms, the documents and the time, so that two nodes with the same
/// documents agree.
///
/// The first row that applies gives the state. An end by one party is enough: a lease needs both of them.
///
/// | what is known | not accepted | accepted by the renter |
/// |---|---|---|
/// | an end | failed | ended |
/// | the window is over | failed | ended |
/// | the renter has no GPUs at the moment | withheld | withheld |
/// | nothing of that | see below | ready, or paused if the last reading says so |
/// | the provider's ready, or the window has begun | preparing | |
/// | only the receipt | scheduled | |
public enum LeaseState: Hashable, Sendable {
  /// Nothing has to be done yet.
  case scheduled
  /// The provider prepares the machine, or the renter checks it.
  case preparing
  /// The renter can use the machine.
  case ready
  /// The machine stands still until the renter signs or pays.
  case paused
  /// All of its GPUs are resold or pledged at the moment.
  case withheld
  /// The machine could be used, and the lease is over.
  case ended(LeaseEnding)
  /// The lease is over, and the machine could never be used.
  case failed(LeaseEnding)

  /// The state of a sale's lease at a moment.
  public init(of sale: Sale, record: LeaseRecord, now: Timestamp) {
    if let ending = LeaseEnding(record) ?? (now >= sale.terms.end ? .windowOver : nil) {
      let hadNothingToDeliver = !sale.withheld.isEmpty && sale.keptHours.isEmpty
      self = record.isAccepted || hadNothingToDeliver ? .ended(ending) : .failed(ending)
    } else if now >= sale.terms.start, sale.stage(at: now).gpus == 0 {
      self = .withheld
    } else if record.isAccepted {
      self = record.isPaused ? .paused : .ready
    } else {
      self = record.ready != nil || now >= sale.terms.start ? .preparing : .scheduled
    }
  }

  public var isOver: Bool {
    switch self {
    case .scheduled, .preparing, .ready, .paused, .withheld: false
    case .ended, .failed: true
    }
  }
}

/// Why a lease is over, and how sure that is.
public enum LeaseEnding: Hashable, Sendable {
  /// Its window is over.
  case windowOver
  /// Both parties have signed the reason.
  case agreed(End)
  /// One party claims the reason.
  case claimed(End, by: Party)
  /// Each party claims another reason.
  case disputed(provider: End, renter: End)

  /// The ending that the documents show; nil when there is none before the window's end.
  init?(_ record: LeaseRecord) {
    switch (record.agreedEnd, record.providerEndStatement, record.renterEndStatement) {
    case (let agreed?, _, _): self = .agreed(agreed.end)
    case (nil, let provider?, let renter?): self = .disputed(provider: provider.end, renter: renter.end)
    case (nil, let provider?, nil): self = .claimed(provider.end, by: .provider)
    case (nil, nil, let renter?): self = .claimed(renter.end, by: .renter)
    case (nil, nil, nil): return nil
    }
  }
}
