import Market
import NodeCrypto
import WorkerProtocol

/// A lease, which results from a settled trade. Every settled trade creates one.
public struct LeaseDocument: Codable, Hashable, Sendable {
  /// A node's part in a lease.
  public enum Role: String, OpenEnum {
    case provider, renter, unknown
  }

  /// Where a lease is in its life.
  public enum State: String, OpenEnum {
    case scheduled, preparing, ready, paused, withheld, ended, failed, unknown
  }

  /// How a lease was ended before the end of its window.
  public struct Ending: Codable, Hashable, Sendable {
    /// One side of a lease.
    public enum Party: String, Codable, Sendable {
      case provider, renter
    }

    /// Why a lease was ended.
    public enum Reason: String, Codable, Sendable {
      case renterAbsent = "renter_absent"
      case notAsSold = "not_as_sold"
      case notPrepared = "not_prepared"
      case givenUp = "given_up"
      case unpaid, interrupted
    }

    /// When it was ended.
    public var timeMs: Timestamp
    /// Who ended it.
    public var by: Party
    /// Who caused the end, according to that party.
    public var fault: Party
    /// The reason that the party gave.
    public var reason: Reason
    /// `true` if the provider ended it because the two nodes could not connect. Neither is at fault then.
    @OmittedIfFalse public var isPathFailure: Bool = false

    public init(timeMs: Timestamp, by: Party, fault: Party, reason: Reason) {
      self.timeMs = timeMs
      self.by = by
      self.fault = fault
      self.reason = reason
    }
  }

  /// The trade's id, which is also the lease's.
  public var id: TradeID
  /// The lease's ssh host name, such as `lease-52c1`.
  public var host: String
  /// The id of the bid that bought the lease.
  public var bid: OrderID?
  /// The id of its rental, which is that of the rental's first lease.
  public var rental: TradeID?
  /// For an extension: the id of the bid that began its rental.
  public var rentalBid: OrderID?
  /// The API token that bought the lease. Only `GET /v1/leases` and `GET /v1/leases/{id}` include it.
  public var token: String?
  /// This node's role.
  public var role: Role
  /// The other party's node id.
  public var counterparty: NodeID
  /// The lease's state. `preparing`: the machine is being started or checked. `withheld`: all its GPUs are currently
  /// resold or pledged. `failed`: it is over without ever having become usable.
  public var state: State
  /// Why it is over before its end, or what it waits for; nil when there is nothing to say.
  public var reason: String?
  /// How it was ended early; missing if it was not. If the parties disagree, this is what this node has signed.
  public var ending: Ending?
  /// Whether both parties have signed the reason.
  public var isAgreed: Bool?
  /// `true` if the renter ended the lease early without blaming the machine.
  @OmittedIfFalse public var isGivenBack: Bool = false
  /// `true` for a failed lease that its renter called off, or its provider interrupted, before it became usable.
  @OmittedIfFalse public var isCancelled: Bool = false
  /// What the renter has reported to be wrong with the machine.
  public var problem: String?
  /// `true` in the last ten minutes of a `ready` lease, unless it has been extended or lasts at most ten minutes.
  @OmittedIfFalse public var endsSoon: Bool = false
  /// `true` if the provider runs no worker, so its owner hands over the machine manually.
  @OmittedIfFalse public var byHand: Bool = false
  /// The class's id.
  public var gpuClass: String
  /// GPUs leased.
  public var gpus: Int64
  /// Start of the lease. The machine may be ready before.
  public var startMs: Timestamp
  /// End of the lease.
  public var endMs: Timestamp
  /// The notice before an interruption. Nil for a firm lease.
  public var interruptionNoticeMs: TimeSpan?
  /// When the machine stops or has stopped because of an interruption. Nil until the provider gives notice.
  public var interruptionMs: Timestamp?
  /// When both parties had signed that the machine can be used.
  public var readyMs: Timestamp?
  /// How long the capacity check took at the start, in milliseconds; nil without one.
  public var checkMs: TimeSpan?
  /// What the latest speed test has shown.
  public var speed: SpeedReport?
  /// Until when /workspace can be downloaded. Present only after the lease ends.
  public var fetchEndMs: Timestamp?
  /// The id of the lease that continues on the same machine.
  public var extendedBy: TradeID?
  /// The renter's GPUs over time, if some hours are resold or pledged. Nil if the renter has all of them.
  public var stages: [GPUBlockDocument]?
  /// The GPUs as their driver reports them. Empty until the provider has sent them.
  public var devices: [LeasedGPUDocument]
  /// The resources that come with the GPUs, according to the provider's profile at the time of the trade. Cores, memory
  /// and disk are totals for the lease.
  public var machine: MachineDocument?
  /// The provider's terms for strangers, from the same profile.
  public var terms: ProviderTermsDocument?
  /// The name in the provider's profile. Anybody can take any name, so show it only with the id.
  public var providerName: String?
  /// What runs, or will run; nil when this node does not know it.
  public var setup: LeaseSetupDocument?
  /// The server that its start command runs; nil if no port is known.
  public var tool: ToolDocument?
  /// Micro-units per GPU-hour.
  public var priceMicros: Int64
  /// The price of the whole lease, in micro-units.
  public var totalMicros: Int64
  /// The currency's code.
  public var currency: String
  /// The lease's cost so far. Nil before the first meter reading.
  public var reading: ReadingDocument?
  /// What ending it early costs the renter: the whole window, or the time used.
  public var earlyEnd: EarlyEndDocument?
  /// For a renter: what the lease costs in all if it is ended now, or what it has cost if it is over.
  public var costMicros: Int64?
  /// `true` once `cost_micros` is the provider's last bill, about a minute after the end.
  @OmittedIfFalse public var isCostFinal: Bool = false
  /// For a renter, until the lease is over: whether `cost_micros` includes time that has not been used.
  public var owesRest: Bool?
  /// Until when the hours are owed if the lease is ended now. Present with `owes_rest`.
  public var committedUntilMs: Timestamp?
  /// For a renter: until when the booking can be cancelled for nothing. Nil once that time has passed.
  public var freeUntilMs: Timestamp?
  /// `true` if the provider has cancelled the booking because it was not paid for.
  @OmittedIfFalse public var isLapsed: Bool = false
  /// For a renter: the payment that keeps the booking from lapsing, apart from what the provider has yet to confirm.
  public var coverDueMicros: Int64?
  /// `true` from a request to end the lease until the node has finished that.
  @OmittedIfFalse public var isEnding: Bool = false
  /// For a renter: after how long without use its node ends the lease.
  public var stopIdleMs: TimeSpan?
  /// When an idle lease ends unless it is used. Nil until that is near.
  public var idleEndMs: Timestamp?
  /// `true` if the provider has removed `/workspace` before the time for fetching it was over.
  @OmittedIfFalse public var areFilesGone: Bool = false
  /// When the machine started again without its files. Ending the lease then costs only the time used.
  public var filesLostMs: Timestamp?
  /// `true` if a restore has lost what ending early costs, so that the node assumes the cheaper term.
  @OmittedIfFalse public var isEarlyEndAssumed: Bool = false
  /// `true` if the trade was made before this node's last restore.
  @OmittedIfFalse public var predatesRestore: Bool = false
  /// When the booking lapses unless the renter covers it; nil when it is covered or paid as it goes.
  public var coverDeadlineMs: Timestamp?
  /// For the renter: the image download that the container is waiting for, as reported by the provider.
  public var download: DownloadDocument?
  /// For a renter: why the container has the provider's image instead of the one in the setup.
  public var imageProblem: String?
  /// For a renter: `true` while the container has lost the internet.
  @OmittedIfFalse public var isOffline: Bool = false
  /// Of a renter: the container's memory limit; nil when the provider does not report it.
  public var memoryLimitBytes: Int64?
  /// For a renter: how many programs were killed for lack of memory since the container started.
  public var outOfMemoryKills: Int64?
  /// For a renter: what the lease uses of its disk and memory, as of the last half minute.
  public var use: ResourceUse?
  /// The same, for people.
  public var useText: String?
  /// How shells and files travel; nil if that is not known, or the machine can no longer be used.
  public var path: PathDocument?

  /// A lease with the given facts.
  public init(
    id: TradeID, host: String, role: Role, counterparty: NodeID, state: State, gpuClass: String, gpus: Int64,
    startMs: Timestamp, endMs: Timestamp, priceMicros: Int64, totalMicros: Int64, currency: String
  ) {
    self.id = id
    self.host = host
    self.role = role
    self.counterparty = counterparty
    self.state = state
    self.gpuClass = gpuClass
    self.gpus = gpus
    self.startMs = startMs
    self.endMs = endMs
    devices = []
    self.priceMicros = priceMicros
    self.totalMicros = totalMicros
    self.currency = currency
  }

  /// What every ``host`` begins with.
  public static let hostPrefix = "lease-"

  /// The lease's name among people: the host without its beginning, which is the same for all.
  public var name: String { Self.digits(of: host) }

  /// The digits in a name that may be a host's.
  public static func digits(of name: String) -> String {
    name.lowercased().hasPrefix(hostPrefix) ? String(name.dropFirst(hostPrefix.count)) : name
  }

  /// Whether the lease is over.
  public var isOver: Bool { state.isOver }

  /// Whether the provider of a rented lease that should be usable does not answer.
  public var isSilent: Bool { role == .renter && state == .ready && path?.kind == .unreachable }

  /// What it costs if it ends now.
  package var microsIfEnded: Int64 { costMicros ?? totalMicros }

  /// When its machine stops, unless more time is bought; nil if it continues in an extension.
  public var stopMs: Timestamp? { extendedBy == nil ? min(endMs, interruptionMs ?? .never) : interruptionMs }

  /// How long before its end a user is told that a lease ends, in milliseconds.
  public static let noticeMs: TimeSpan = 600_000

  /// How long before its start a lease may be ready if its GPUs are free, in milliseconds.
  public static let earlyMs: TimeSpan = 900_000

  /// Whether it is time to tell the lease's users that it ends.
  public func isEndingSoon(atMs now: Timestamp) -> Bool {
    guard interruptionMs == nil else { return state == .ready }
    return state == .ready && extendedBy == nil && endMs - startMs > Self.noticeMs && now >= endMs - Self.noticeMs
  }
}

/// The download of a lease's image, as its provider reports it.
public struct DownloadDocument: Codable, Hashable, Sendable {
  /// The image's name.
  public var image: String
  /// How much has arrived. The total is not known beforehand.
  public var receivedBytes: Int64
  /// For how long the download has run, in milliseconds.
  public var elapsedMs: TimeSpan
  /// Whether the download has stalled or taken too long. If so, the node stops signing for further time.
  public var isOverdue: Bool

  public init(image: String, receivedBytes: Int64, elapsedMs: TimeSpan, isOverdue: Bool = false) {
    self.image = image
    self.receivedBytes = receivedBytes
    self.elapsedMs = elapsedMs
    self.isOverdue = isOverdue
  }
}

/// The body of `POST /v1/leases/{id}/end` and `POST /v1/leases/{id}/report`.
public struct LeaseNote: Codable, Hashable, Sendable {
  /// For the other party: why the lease ends, or what is wrong with the machine; at most 256 bytes.
  public var note: String?
  /// `true` ends only this lease, without waiting for a save or for its hours. By default, a renter's extensions of it
  /// end too.
  @OmittedIfFalse public var keepsExtensions: Bool = false
  /// Whether a workspace is saved before the end, on billed time, or afterwards. By default, as the ending's plan says.
  public var savesFirst: Bool?

  /// The longest note in bytes.
  public static let maximumBytes = 256

  public init(note: String? = nil, savesFirst: Bool? = nil) {
    self.note = note
    self.savesFirst = savesFirst
  }
}

/// The result of checking a rented machine.
public struct LeaseCheckDocument: Codable, Hashable, Sendable {
  /// The GPUs in the container. Empty if there is a problem.
  public var devices: [LeasedGPUDocument]
  /// How long the capacity check took, in milliseconds.
  public var checkMs: TimeSpan?
  /// What the speed test has shown. Absent if it was left out.
  public var speed: SpeedReport?
  /// The same for people, or why it was left out.
  public var speedNote: String?
  /// How the machine differs from what was bought.
  public var problem: String?

  public init(devices: [LeasedGPUDocument] = [], checkMs: TimeSpan? = nil, problem: String? = nil) {
    self.devices = devices
    self.checkMs = checkMs
    self.problem = problem
  }
}

/// A local port that leads to a lease's server.
public struct TunnelDocument: Codable, Hashable, Sendable {
  /// The server's address on the node's computer. Nil while the server is starting.
  public var url: String?

  public init(url: String?) { self.url = url }
}

extension API {
  /// Forwards a local port to the server of a lease's template, until the lease ends.
  public static let openTunnel = APIRoute<NoBody, TunnelDocument>(.post, "leases/:id/tunnel", repetition: .restartable)
  /// What the node rents and rents out.
  public static let leases = APIRoute<NoBody, [LeaseDocument]>(.get, "leases", access: .token)
  /// One lease.
  public static let lease = APIRoute<NoBody, LeaseDocument>(.get, "leases/:id", access: .token)
  /// Changes what a rented lease runs.
  public static let setUpLease = APIRoute<LeaseSetupDocument, LeaseDocument>(
    .put, "leases/:id/setup", access: .token, repetition: .restartable)
  /// What ending a lease now would cost and affect.
  public static let planEnding = APIRoute<NoBody, EndingPlan>(.get, "leases/:id/end", access: .token)
  /// Ends a lease early.
  public static let endLease = APIRoute<LeaseNote, LeaseDocument>(
    .post, "leases/:id/end", access: .token, repetition: .restartable)
  /// Has the provider erase the files of a lease that is over.
  public static let eraseLease = APIRoute<NoBody, LeaseDocument>(
    .post, "leases/:id/erase", access: .token, repetition: .restartable)
  /// Tells the provider what is wrong with the machine.
  public static let reportLease = APIRoute<LeaseNote, LeaseDocument>(
    .post, "leases/:id/report", access: .token, repetition: .atMostOnce)
  /// Checks a rented machine again.
  public static let checkLease = APIRoute<NoBody, LeaseCheckDocument>(
    .post, "leases/:id/check", access: .token, repetition: .restartable)
  /// How busy a lease's GPUs are.
  public static let leaseLoad = APIRoute<NoBody, [GPULoadDocument]>(.get, "leases/:id/load", access: .token)
  /// A WebSocket that carries the bytes of a rented lease's ssh server.
  public static let leaseShell = APIRoute<NoBody, RawContent>(.get, "leases/:id/ssh", access: .token)
  /// The end of the start command's output.
  public static let leaseLog = APIRoute<NoBody, RawContent>(.get, "leases/:id/log", access: .token)
}

extension LeaseDocument.State {
  /// Whether nothing more happens in it.
  public var isOver: Bool { self == .ended || self == .failed }

  /// The value of the parameter `state` that asks for all that is not over.
  public static var live: String { knownCases.filter { !$0.isOver }.map(\.rawValue).joined(separator: ",") }
}
