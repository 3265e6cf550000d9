import Accounts
import Leases
import Market
import NodeAPI
import Settlement

extension RentalDocument {
  /// - Parameter document: makes the document of one of its leases.
  package init(_ rental: Rental, host: String, in ledger: LedgerCore, now: Timestamp, document: (Sale) -> LeaseDocument)
  {
    self.init(of: document(rental.current.sale))
    self.host = host
    id = rental.first.trade
    leases = rental.parts.filter { ledger.sales[$0.trade] != nil }.map(\.trade)
    upcoming = rental.upcoming.map(\.trade)
    extensions = rental.parts.dropFirst().count { !$0.hasFailed }
    startMs = rental.first.sale.terms.start
    endMs = rental.end
    billedMicros = rental.bill.billedMicros
    claimedMicros = rental.bill.claimedMicros
    gpuSeconds = rental.bill.gpuSeconds
    costMicros = rental.bill.costMicros
    maximumMicros = rental.bill.maximumMicros
    isCostFinal = rental.bill.isFinal

    var wording = RentalConditions(of: self, nowMs: now)
    wording.strandedFiles = rental.strandedFiles.map { document($0.sale) }
    wording.failedExtension = rental.failedExtension.map { document($0.sale) }
    wording.restartMs = rental.restart?.sale.terms.start
    conditions = wording.all
  }
}
