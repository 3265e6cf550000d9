/// The sums of an account in micro-units, either of what both nodes have signed or of what one has.
public struct Balance: Hashable, Sendable {
  /// Leases that this node has sold.
  public let sold: Int64
  /// Leases that it has rented.
  public let bought: Int64
  /// Money that it has received.
  public let received: Int64
  /// Money that it has paid.
  public let paid: Int64
  /// Corrections in this node's favour, less those in the other's.
  public let corrected: Int64
  /// What claims have brought this node. The cost of withheld hours counts with the leases instead.
  public let receivable: Int64
  /// What claims have brought the other node.
  public let payable: Int64

  /// What the other node owes this one; negative when it is the other way round.
  public var net: Int64 { sold - bought - received + paid + corrected + receivable - payable }

  /// The same sums as the other node sees them.
  var mirrored: Balance {
    Balance(
      sold: bought, bought: sold, received: paid, paid: received, corrected: -corrected, receivable: payable,
      payable: receivable)
  }
}

/// Running sums of postings. They are wide enough for whatever strangers have signed.
struct RunningTotals: Sendable {
  /// The sum of a ``Balance`` to which a posting belongs.
  enum Column: Int, CaseIterable { case sold, bought, received, paid, corrected, receivable, payable }

  private var sums = [Int128](repeating: 0, count: Column.allCases.count)

  mutating func add(_ micros: Int64, to column: Column) { sums[column.rawValue] += Int128(micros) }

  /// The sums, with what channels have paid.
  func balance(addingReceived received: Int128 = 0, paid: Int128 = 0) -> Balance {
    func sum(_ column: Column, plus added: Int128 = 0) -> Int64 {
      Int64(jsonClamping: sums[column.rawValue] + added)
    }
    return Balance(
      sold: sum(.sold), bought: sum(.bought), received: sum(.received, plus: received), paid: sum(.paid, plus: paid),
      corrected: sum(.corrected), receivable: sum(.receivable), payable: sum(.payable))
  }
}
