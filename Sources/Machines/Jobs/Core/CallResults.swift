import Market
import NodeAPI
import NodeCrypto

/// The answers that the present step has got so far.
///
/// Each method throws ``Unanswered`` if its call has yet to be made, and ``CallFailure`` if it has failed.
struct CallResults: Sendable {
  /// Only ``JobCore`` catches this, so a step must not use `try?`.
  struct Unanswered: Error {
    let call: JobCall
  }

  private var results: [(call: JobCall, result: Result<JobAnswer, CallFailure>)] = []

  mutating func record(_ result: Result<JobAnswer, CallFailure>, of call: JobCall) { results.append((call, result)) }

  @discardableResult
  func make(_ call: JobCall) throws -> JobAnswer {
    guard let known = results.first(where: { $0.call == call }) else { throw Unanswered(call: call) }
    return try known.result.get()
  }

  func succeeds(_ call: JobCall) throws -> Bool {
    do { try make(call) } catch is CallFailure { return false }
    return true
  }

  func flag(_ call: JobCall) throws -> Bool {
    guard case .flag(let flag) = try make(call) else { mismatch() }
    return flag
  }

  func otherJobs() throws -> (queue: JobQueue, keepingMachines: [Job]) {
    guard case .otherJobs(let queue, let keepingMachines) = try make(.otherJobs) else { mismatch() }
    return (queue, keepingMachines)
  }

  func status() throws -> NodeStatus {
    guard case .status(let status) = try make(.status) else { mismatch() }
    return status
  }

  func lease(_ id: TradeID) throws -> LeaseDocument { try lease(after: .lease(id)) }

  func lease(after call: JobCall) throws -> LeaseDocument {
    guard case .lease(let lease) = try make(call) else { mismatch() }
    return lease
  }

  /// Nil if the node no longer knows it.
  func knownLease(_ id: TradeID) throws -> LeaseDocument? { try unlessRefused { try lease(id) } }

  func allLeases() throws -> [LeaseDocument] {
    guard case .leases(let leases) = try make(.allLeases) else { mismatch() }
    return leases
  }

  /// Nil until the node has an account with the provider.
  func account(with provider: NodeID) throws -> AccountDocument? {
    try unlessRefused {
      guard case .account(let account) = try make(.account(provider: provider)) else { mismatch() }
      return account
    }
  }

  func isOutOfFunds(for lease: LeaseDocument) throws -> Bool {
    try account(with: lease.counterparty).map(lease.isOutOfFunds) ?? false
  }

  func roundTrips(to providers: [NodeID]) throws -> [NodeID: TimeSpan] {
    guard case .roundTrips(let roundTrips) = try make(.roundTrips(providers: providers)) else { mismatch() }
    return roundTrips
  }

  func plans(for request: PurchaseRequest) throws -> PurchasePlans {
    guard case .plans(let plans) = try make(.plans(request)) else { mismatch() }
    return plans
  }

  func outcome(of call: JobCall) throws -> PurchaseOutcome {
    guard case .outcome(let outcome) = try make(call) else { mismatch() }
    return outcome
  }

  func unlessRefused<Value>(_ body: () throws -> Value) throws -> Value? {
    do { return try body() } catch let failure as CallFailure where failure.isRefusal { return nil }
  }

  private func mismatch(in method: String = #function) -> Never {
    preconditionFailure("\(method) got another call's kind of answer")
  }
}
