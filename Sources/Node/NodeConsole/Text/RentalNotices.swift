import Market
import NodeAPI
import NodeCrypto

/// Decides what to tell a person of a rental: that it is ready and that it is over, each once, and each new warning or
/// problem. A machine that passes to an extension is no news.
public struct RentalNotices: Sendable {
  private enum Step: Int {
    case nothing, ready, over
  }

  /// The kinds whose texts change all the time, or that come and go with a poor connection.
  private static let restlessKinds: Set<RentalCondition.Kind> = [.download, .path, .silent]

  private var steps: [TradeID: Step] = [:]
  private var warnings: [TradeID: Set<RentalCondition>] = [:]

  private let sinceMs: Timestamp

  /// What `rentals` show is already known, and so is every other rental that has ended before `sinceMs`.
  public init(after rentals: [RentalDocument], sinceMs: Timestamp = 0) {
    self.sinceMs = sinceMs
    for rental in rentals { _ = isNews(rental) }
  }

  /// Whether `rental` has reached a stage, or has a warning, that was not announced before.
  public mutating func isNews(_ rental: RentalDocument) -> Bool {
    if rental.isOver, rental.endMs < sinceMs, steps[rental.id] == nil { return false }
    let step: Step = rental.isOver ? .over : rental.state == .ready ? .ready : .nothing
    let present = Set(rental.conditions.filter { $0.severity != .info && !Self.restlessKinds.contains($0.kind) })
    let known = warnings.updateValue(present, forKey: rental.id) ?? []
    guard step.rawValue > steps[rental.id, default: .nothing].rawValue else {
      let hasResumed = known.contains { $0.kind == .paused } && rental[.paused] == nil
      return !rental.isOver && (hasResumed || !present.isSubset(of: known))
    }
    steps[rental.id] = step
    return true
  }
}
