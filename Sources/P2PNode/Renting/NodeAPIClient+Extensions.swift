import Jobs
import Market
import NodeAPI
import NodeClient

/// A lease and its extensions are one machine to their renter.
extension NodeAPIClient {
  /// The lease that has a lease's machine now, or had it last.
  func leaseWithMachine(of id: String) async throws(NodeClientError) -> LeaseDocument {
    var lease = try await call(API.lease, id)
    while let next = lease.successorWithMachine { lease = try await call(API.lease, next) }
    return lease
  }

  /// The leases that follow one, in their order.
  func extensions(of lease: LeaseDocument) async throws(NodeClientError) -> [LeaseDocument] {
    var following: [LeaseDocument] = []
    while let next = (following.last ?? lease).extendedBy { following.append(try await call(API.lease, next)) }
    return following
  }
}

extension LeaseDocument {
  /// What ending it costs its renter, as sentences that each begin with a space.
  func costOfEnding(with extensions: [LeaseDocument], nowMs: Int64) -> String {
    guard role == .renter else { return "" }
    let open = extensions.filter { !$0.isOver }
    let own = ownCostOfEnding(nowMs: nowMs)
    return open.isEmpty ? own : "\(own) \(costOfEndingExtensions(open))"
  }

  func costOfEndingExtensions(_ open: [LeaseDocument]) -> String {
    let owed = open.map { $0.costMicros ?? $0.totalMicros }.reduce(0, +)
    let cost = owed == 0 ? "at no cost" : "and you still owe \(Decimal.format(micros: owed)) \(currency) for them"
    return "The hours that extend it end too, \(cost)."
  }

  private func ownCostOfEnding(nowMs: Int64) -> String {
    if isCheaperToEndAtItsStart(now: nowMs), problem == nil, let costMicros {
      return " Cancelling it before it starts costs \(Decimal.format(micros: costMicros)) \(currency). "
        + EarlyEndDocument.used.text
    }
    if earlyEnd == .used { return " \(EarlyEndDocument.used.text)" }
    return problem == nil
      ? " You still owe the full price, unless the machine has failed and you report that first."
      : " If the provider finds that the machine works, it will charge the rest of the price."
  }
}
