import Accounts

/// What confirming payments has to remember across a restart: `payments.json` in the data directory.
///
/// Losing it credits nothing wrongly. A few payments may then have to be confirmed by hand.
struct PaymentMemory: Equatable, Codable {
  var rates = RateHistory()
  var confirmationTimes = ConfirmationTimes()
}
