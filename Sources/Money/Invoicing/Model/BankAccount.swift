/// The account to which an invoice is paid.
public struct BankAccount: Hashable, Sendable {
  /// What identifies an account.
  public enum Identifier: Hashable, Sendable {
    /// An IBAN without spaces.
    case iban(String)
    /// One line, such as a routing number and an account number.
    case details(String)
  }

  /// Which account it is.
  public let identifier: Identifier
  /// Whose it is.
  public let holder: String

  public init(_ identifier: Identifier, holder: String) {
    self.identifier = identifier
    self.holder = holder
  }
}
