import Jobs
import Market
import NodeAPI
import NodeClient
import NodeFiles

/// What a renter is told about the cost of ending a lease, which ends its extensions too.
struct CostOfEnding {
  private let lease: LeaseDocument
  private let extensions: [LeaseDocument]
  /// The job that has bought the extensions, if the node leaves their end to it.
  private let job: String?
  private let owesRest: Bool

  init(_ lease: LeaseDocument, client: any NodeAPIClient, nowMs: Int64) async throws(NodeClientError) {
    let open = lease.role == .renter ? try await client.extensions(of: lease).filter { !$0.isOver } : []
    let directory = (client as? NodeClient).map { DataDirectory(path: $0.dataDirectory) }
    self.lease = lease
    extensions = open
    owesRest = lease.isBilledToItsEnd(now: nowMs)
    job = directory.flatMap { OpenJobs.job(endingAtNoCost: open, in: $0, nowMs: nowMs) }
  }

  /// Sentences that each begin with a space.
  var text: String {
    guard lease.role == .renter else { return "" }
    return extensions.isEmpty ? " \(leaseText)" : " \(leaseText) \(extensionsText)"
  }

  /// What is still owed, for someone who was not asked first.
  var warnings: [String] {
    guard lease.role == .renter else { return [] }
    var debts: [String] = []
    if !lease.isOver, owesRest { debts.append(lease.problem == nil ? "\(fullPriceText)." : leaseText) }
    if extensionsMicros > 0 { debts.append(extensionsText) }
    return debts
  }

  private var leaseText: String {
    guard owesRest else { return "You pay only for the time used." }
    guard lease.problem == nil else {
      return "If the provider finds that the machine works, it will charge the rest of the price."
    }
    guard lease.earlyEnd == .used else {
      return "\(fullPriceText), unless the machine has failed and you report that first."
    }
    return "Cancelling it before it starts costs \(money(lease.microsIfEnded)). "
      + "If you wait until it is ready, you pay only for the time used."
  }

  private var fullPriceText: String { "You still owe the full price of \(money(lease.microsIfEnded))" }

  private var extensionsText: String {
    if let job {
      return "Job \(job) ends its next step as soon as that starts, which saves its price. Keep your node running."
    }
    let cost = extensionsMicros == 0 ? "at no cost" : "and you still owe \(money(extensionsMicros)) for them"
    return "The hours that extend it end too, \(cost)."
  }

  private var extensionsMicros: Int64 { extensions.map(\.microsIfEnded).reduce(0, +) }

  private func money(_ micros: Int64) -> String { "\(Decimal.format(micros: micros)) \(lease.currency)" }
}

extension LeaseDocument {
  /// Whether ending it now saves nothing. A node of an earlier version states only the provider's term.
  func isBilledToItsEnd(now: Int64) -> Bool {
    if let owesRest { return owesRest }
    return earlyEnd != .used || isCheaperToEndAtItsStart(now: now)
  }
}
