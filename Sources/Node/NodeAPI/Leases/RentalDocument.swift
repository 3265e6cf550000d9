import Market
import NodeCrypto
import WorkerProtocol

/// A lease and its extensions, which are one machine with one name, one end and one bill.
public struct RentalDocument: Codable, Hashable, Sendable {
  /// The id of its first lease.
  public var id: TradeID
  /// Its ssh host name, which is that of its first lease.
  public var host: String
  /// The name of the API token that has begun it.
  public var token: String?
  /// The state of its current lease.
  public var state: LeaseDocument.State
  /// The lease that has the machine, will have it next, or had it last. It has the rental's setup.
  public var current: LeaseDocument
  /// The ids of its leases that the node still lists, in the order of their starts.
  public var leases: [TradeID]
  /// The ids of the open leases after the current one.
  public var upcoming: [TradeID] = []
  /// How often it has been extended, without extensions that have failed or were cancelled.
  public var extensions: Int = 0
  /// The start of its first lease.
  public var startMs: Timestamp
  /// When its machine stops or has stopped.
  public var endMs: Timestamp
  /// What all of its leases have been charged so far.
  public var billedMicros: Int64
  /// The part of that which the renter has not signed for.
  public var claimedMicros: Int64
  /// The GPU time that both parties have signed for.
  public var gpuSeconds: Int64
  /// What it costs in all if it is ended now, or what it has cost if it is over. For a provider: what it has earned.
  public var costMicros: Int64
  /// What it costs in all if it runs to its end.
  public var maximumMicros: Int64
  /// `true` once `cost_micros` is the provider's last bill.
  @OmittedIfFalse public var isCostFinal: Bool = false
  /// Where its files are saved. Only `GET /v1/rentals` and `GET /v1/rentals/{id}` include it.
  public var workspace: WorkspaceDocument?
  /// The id of the job that runs on it. Only the same two include it.
  public var job: JobID?
  /// What there is to know about it now, the most urgent first.
  public var conditions: [RentalCondition] = []

  /// A rental that consists of one lease, without its conditions.
  package init(of lease: LeaseDocument) {
    id = lease.id
    host = lease.host
    token = lease.token
    state = lease.state
    current = lease
    leases = [lease.id]
    startMs = lease.startMs
    endMs = lease.ending?.timeMs ?? min(lease.endMs, lease.interruptionMs ?? .never)
    claimedMicros = lease.reading?.claimedMicros ?? 0
    billedMicros = (lease.reading?.agreedMicros ?? 0) + claimedMicros
    gpuSeconds = lease.reading?.gpuSeconds ?? 0
    costMicros = lease.costMicros ?? billedMicros
    maximumMicros = lease.isOver ? costMicros : lease.totalMicros
    isCostFinal = lease.isCostFinal
  }

  /// A rental that consists of one lease.
  public init(of lease: LeaseDocument, nowMs: Timestamp) {
    self.init(of: lease)
    conditions = RentalConditions(of: self, nowMs: nowMs).all
  }

  /// Its name among people.
  public var name: String { LeaseDocument.digits(of: host) }

  /// Whether all of its leases are over.
  public var isOver: Bool { current.isOver }

  /// How long before its end its users are warned. A short rental is warned about halfway through.
  public var warningLeadMs: TimeSpan { min(LeaseDocument.noticeMs, (endMs - startMs) / 2) }

  /// The ids of the listed leases from the one with a name on. So an extension's name leaves earlier leases alone.
  public func leases(from name: String) -> [TradeID] {
    let digits = LeaseDocument.digits(of: name)
    // A workspace's name stands for the whole rental.
    let index = IdentifierPrefix(digits).flatMap { leases.firstIndex(where: $0.matches) }
    return Array(leases[(index ?? 0)...])
  }

  /// Those of them that are open, which a command under that name affects.
  public func openLeases(named name: String) -> [TradeID] {
    isOver ? [] : ([current.id] + upcoming).filter(leases(from: name).contains)
  }

  /// Its condition of a kind, if it has one.
  public subscript(kind: RentalCondition.Kind) -> RentalCondition? { conditions.first { $0.kind == kind } }
}

extension API {
  /// What the node rents and rents out, with one element for each machine.
  public static let rentals = APIRoute<NoBody, [RentalDocument]>(.get, "rentals", access: .token)
  /// The rental that a lease of any age belongs to.
  public static let rental = APIRoute<NoBody, RentalDocument>(.get, "rentals/:id", access: .token)
  /// The lease that a login under the name of one of a rental's leases reaches.
  public static let rentalLogin = APIRoute<NoBody, LeaseDocument>(.get, "rentals/:id/login", access: .token)
  /// The files that were saved from a rental.
  public static let rentalResults = APIRoute<NoBody, [ResultFileDocument]>(.get, "rentals/:id/results", access: .token)
  /// The content of one of them, from an offset on.
  public static let rentalResult = APIRoute<NoBody, RawContent>(.get, "rentals/:id/result", access: .token)
  /// Changes what a rental runs.
  public static let setUpRental = APIRoute<LeaseSetupDocument, RentalDocument>(
    .put, "rentals/:id/setup", access: .token, repetition: .restartable)
  /// What a rental would cost in all if it were ended now, and what that would affect.
  public static let planRentalEnding = APIRoute<NoBody, EndingPlan>(.get, "rentals/:id/end", access: .token)
  /// Ends a rental early.
  public static let endRental = APIRoute<LeaseNote, RentalDocument>(
    .post, "rentals/:id/end", access: .token, repetition: .restartable)
}
