/// The kinds of operations, numbered from 0. Metrics call them by the names that they have here, which never change.
public enum OperationKind: Int, CaseIterable, Sendable {
  case place, cancel, amend
  case propose, accept, reject, receipt, release
  case purchase, confirm, withdraw, settle, free
  case rotate, checkpoint
  case unknown

  /// What metrics call it.
  public var name: String { "\(self)" }
}

extension Operation {
  public var kind: OperationKind {
    switch self {
    case .place: .place
    case .cancel: .cancel
    case .amend: .amend
    case .propose: .propose
    case .accept: .accept
    case .reject: .reject
    case .receipt: .receipt
    case .release: .release
    case .purchase: .purchase
    case .confirm: .confirm
    case .withdraw: .withdraw
    case .settle: .settle
    case .free: .free
    case .rotate: .rotate
    case .checkpoint: .checkpoint
    case .unknown: .unknown
    }
  }
}
