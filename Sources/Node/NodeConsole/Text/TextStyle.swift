/// How a piece of text looks on a terminal.
public enum TextStyle: Sendable {
  /// Unchanged.
  case plain
  /// For headings and own orders and trades.
  case bold
  /// For what is over, and what is the same in every row.
  case dim
  /// For asks and failures.
  case red
  /// For bids and successes.
  case green
  /// For warnings.
  case yellow
  /// For names.
  case cyan

  /// `text` in this style: between the escape codes of ECMA-48 when `colours`, else unchanged.
  public func apply(to text: String, colours: Bool) -> String {
    guard colours, let code, !text.isEmpty else { return text }
    return "\u{1B}[\(code)m\(text)\u{1B}[0m"
  }

  private var code: Int? {
    switch self {
    case .plain: nil
    case .bold: 1
    case .dim: 2
    case .red: 31
    case .green: 32
    case .yellow: 33
    case .cyan: 36
    }
  }
}
