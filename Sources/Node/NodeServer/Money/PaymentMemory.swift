import Accounts
import Glibc
import NodeAPI

/// What confirming payments has to remember across a restart: `payments.json` in the data directory.
///
/// Losing it credits nothing wrongly. A few payments may then have to be confirmed by hand.
struct PaymentMemory: Equatable, Codable {
  /// Room for some hundred thousand payers.
  private static let maximumBytes = 64 << 20

  var rates = RateHistory()
  var confirmationTimes = ConfirmationTimes()

  /// Reads the file; empty when it does not exist.
  static func load(from path: String) throws -> PaymentMemory {
    do {
      return try NodeJSON.decode(PaymentMemory.self, from: InputFile.read(path, limit: maximumBytes))
    } catch InputFileError.system(_, ENOENT) {
      return PaymentMemory()
    }
  }

  func save(to path: String) throws { try PrivateFile.write(NodeJSON.text(self), to: path) }
}
