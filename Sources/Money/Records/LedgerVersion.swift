/// Which lease and account messages a node reads. Two nodes use the lower of their versions.
public enum LedgerVersion: UInt32, Comparable, CaseIterable, Sendable {
  /// An account has only conditions and payments. Leases are compared for a week after their end.
  case payments = 0
  /// An account also has every trade's charge and the other kinds of entries, however old they are.
  case wholeAccounts = 1
  /// An account also has the documents about claims on proceeds.
  case claims = 2
  /// The messages are the same, and the node's wallet collects only the part of an advance that it has earned.
  case returnedAdvances = 3
  /// An account's messages can also ask a provider to pay a renter's gas.
  case sponsorship = 4
  /// An account's messages can also ask for Lightning invoices, and carry them.
  case lightning = 5
  /// An invoice's description can travel beside it, and a prepayment counts whatever else the account holds.
  case hashedInvoices = 6
  /// A lease's messages can also say that its machine has lost its files.
  case lostFiles = 7

  /// The version of this software.
  public static let current = LedgerVersion.lostFiles

  /// The version to use with a node that has announced this number.
  public init(announced number: UInt32) { self = LedgerVersion(rawValue: number) ?? .current }

  /// Older versions come first.
  public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}
