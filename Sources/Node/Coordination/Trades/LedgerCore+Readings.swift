import Accounts
import Leases

extension LedgerCore {
  /// The reading that a renter can sign by hand; nil if there is none, or if part of it is settled or waived.
  package func signableReading(of lease: LeaseView) -> Reading? {
    guard let reading = lease.record.unconfirmedReading?.reading else { return nil }
    let unsigned = lease.sale.micros(for: reading) - lease.sale.micros(for: lease.record.agreedReading?.reading)
    return unconfirmedMicros(of: lease) == unsigned ? reading : nil
  }
}
