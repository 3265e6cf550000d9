/// The versions of a statement's format. A node writes the last, and verifies them all.
public enum StatementVersion: String, Sendable {
  case first = "p2pnode-invoice-v1"
  /// A line is a voucher or a claim, or has its own tax rate.
  case extended = "p2pnode-invoice-v2"
  /// A line sets off a part of a posting against a loan.
  case setOff = "p2pnode-invoice-v3"
  /// A line is a routing fee.
  case routingFee = "p2pnode-invoice-v4"
  /// Any lines. Every bank transfer is called one, and accounts in doubt are named.
  case current = "p2pnode-invoice-v5"
}
