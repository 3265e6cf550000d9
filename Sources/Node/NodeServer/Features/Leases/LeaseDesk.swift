import Market
import NodeAPI
import NodeCrypto
import WorkerProtocol

/// The node's leases, as the API shows and changes them.
protocol LeaseDesk: Sendable {
  /// The leases whose ids begin with these digits, in any order. ``LeaseDocument/endsSoon`` is left out.
  func leases(matching digits: String) async -> [LeaseDocument]

  /// The same for some of the listed leases, in their order.
  func leases(_ ids: [TradeID]) async -> [LeaseDocument]

  /// All leases, in the order of their starts.
  ///
  /// - Parameter onlyLive: whether it may leave out those that are over.
  func listedLeases(onlyLive: Bool) async -> [TradeID]

  /// A lease that is no longer listed, as its charge describes it, if the caller may see it.
  func forgottenLease(named digits: String) async -> LeaseDocument?

  /// Changes what a rented lease runs. A lease that is already running restarts with it.
  ///
  /// - Parameter setup: replaces the one before; it has passed ``LeaseSetupDocument/check()``.
  func setUp(_ lease: TradeID, _ setup: LeaseSetupDocument) async throws(LeaseRefusal) -> LeaseDocument

  /// Ends a lease before its window is over.
  func end(_ lease: TradeID, as request: LeaseNote) async throws(LeaseRefusal) -> LeaseDocument

  /// Has the provider erase the files of a rented lease that is over.
  func erase(_ lease: TradeID) async throws(LeaseRefusal) -> LeaseDocument

  /// What ending a lease and its extensions now would cost; nil for an unknown lease.
  ///
  /// - Parameter countsEarlierLeases: whether the cost is that of the whole rental, if all of it would end.
  func endingPlan(from lease: TradeID, countsEarlierLeases: Bool) async throws(LeaseRefusal) -> EndingPlan

  /// The last bytes that the start command has written, at most `limit`; also after the lease.
  func log(of lease: TradeID, limit: Int) async throws(LeaseRefusal) -> [UInt8]

  /// Checks a rented machine again, and tells its provider of what is wrong.
  func check(_ lease: TradeID) async throws(LeaseRefusal) -> LeaseCheckDocument

  /// Signs the claimed reading of a rented lease, unless it adds more micro-units than the owner has seen.
  func sign(_ lease: TradeID, upTo micros: Int64) async throws(LeaseRefusal) -> LeaseDocument

  /// How busy the GPUs of a lease are.
  func load(of lease: TradeID) async throws(LeaseRefusal) -> [GPULoadDocument]

  /// Tells the provider what is wrong with the machine of a rented lease.
  func report(_ lease: TradeID, note: String) async throws(LeaseRefusal) -> LeaseDocument
}

/// Why a lease is not changed or its log not shown.
enum LeaseRefusal: Error, Hashable {
  /// The node does not know the lease.
  case unknown(TradeID)
  /// Only the renter can do it, and this node is the provider.
  case rentersOnly(TradeID)
  /// The lease is over.
  case over(TradeID)
  /// It cannot be done now; says why and what to do.
  case notNow(String)
}

extension LeaseRefusal: CustomStringConvertible {
  var description: String {
    switch self {
    case .unknown(let lease): "lease \(lease.hex) was not found; `leases` lists your leases"
    case .rentersOnly(let lease): "only the renter can do this, and this node is the provider of lease \(lease.short())"
    case .over(let lease): "lease \(lease.short()) is already over"
    case .notNow(let why): why
    }
  }
}

extension LeaseDocument {
  func markedIfEndingSoon(atMs nowMs: Timestamp) -> LeaseDocument {
    var lease = self
    if isEndingSoon(atMs: nowMs) { lease.endsSoon = true }
    return lease
  }
}
