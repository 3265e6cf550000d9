import Market
import NodeCrypto

/// The number of an invoice or credit note, such as `7F3A9C21B0DE5C08E1A4-0007`.
///
/// Each customer has its own series, because a seller that is restored from its key gets a customer's invoices back
/// from that customer alone. With one series for all, a single absent customer would hide the next free number.
public struct InvoiceNumber: Hashable, Comparable, Sendable, CustomStringConvertible {
  static let seriesLengths = 12...64
  static let sequences = 1...Int(UInt32.max)

  /// The first hexadecimal digits of the customer's key and of the seller's when the series began, in upper case.
  public let series: String
  /// The position in the series, from 1.
  public let sequence: Int

  /// The series, a hyphen, and the sequence with at least four digits.
  public var description: String { "\(series)-\(String(sequence).zeroPadded(to: 4))" }

  /// By series, then by sequence.
  public static func < (left: Self, right: Self) -> Bool {
    (left.series, left.sequence) < (right.series, right.sequence)
  }
}

extension InvoiceNumber {
  /// The number that a text such as `7F3A9C21B0DE5C08E1A4-0007` names, in either case.
  public init?(_ text: String) {
    let parts = text.uppercased().split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count == 2, Self.isSeries(String(parts[0])), parts[1].isDigits else { return nil }
    guard let sequence = Int(parts[1]), Self.sequences.contains(sequence) else { return nil }
    self.init(series: String(parts[0]), sequence: sequence)
  }

  /// The start of a series. The seller's digits keep the numbers of one company's nodes apart.
  init(firstFor customerDigits: String, from seller: NodeID) {
    let sellerDigits = seller.hex.prefix(8).uppercased()
    let room = Self.seriesLengths.upperBound - sellerDigits.count
    self.init(series: String(customerDigits.prefix(room)) + sellerDigits, sequence: 1)
  }

  static func isSeries(_ text: String) -> Bool {
    seriesLengths.contains(text.utf8.count) && text.utf8.allSatisfy("0123456789ABCDEF".utf8.contains)
  }
}

extension String {
  func zeroPadded(to length: Int) -> String { String(repeating: "0", count: Swift.max(0, length - count)) + self }
}
