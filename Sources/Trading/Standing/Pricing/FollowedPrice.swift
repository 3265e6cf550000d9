import Market

/// A price that follows the index without feeding on itself.
///
/// Sellers at "index - 3%" pull the index down by 3 %, and would then ask 3 % less again. So the price stays for as long
/// as it lies between the index and the index with its margin, and otherwise moves to the nearer of the two. It meets a
/// falling index and does not undercut it again; the index is never below all prices; so followers cannot lower the
/// lowest price among them.
package struct FollowedPrice: Codable, Equatable, Sendable {
  package private(set) var micros: Int64
  /// The index when it was last looked at, and when that was.
  private(set) var indexMicros: Int64
  private var lookedMs: Timestamp
  /// Zero for a price that has always had limits. Missing in the files of versions that had none.
  private var inheritedMicros: Int64? = 0

  /// The last index that a version without limits saw. It replaces a missing reference price, so that an upgrade
  /// takes nothing off the market.
  var inheritedIndex: Price? { inheritedMicros == 0 ? nil : Price(micros: inheritedMicros ?? indexMicros) }

  init(index: Int64, factor: Int64, at time: Timestamp) {
    (micros, indexMicros, lookedMs) = (index.scaled(by: factor), index, time)
  }

  /// Looks at the index once an hour, and moves by 1 % or more.
  mutating func follow(_ index: () -> Int64?, factor: Int64, at time: Timestamp) {
    guard abs(time - lookedMs) >= .hour, let index = index() else { return }
    inheritedMicros = inheritedMicros ?? indexMicros
    (indexMicros, lookedMs) = (index, time)
    let wanted = index.scaled(by: factor)
    let next = min(max(micros, min(index, wanted)), max(index, wanted))
    if abs(next - micros) >= micros / 100 { micros = next }
  }
}

extension Situation {
  /// Whether a share's first price has to wait until the node has caught up and can tell the index.
  func awaitsIndex(_ share: Share) -> Bool {
    guard case .index = share.offer.basis else { return false }
    return !hasRecentPrices && followed[share.priceName] == nil
  }

  /// Lets the prices follow the index. Where it is undefined they stay, as all do while the node is catching up.
  package mutating func follow(at time: Timestamp, index: (GPUClassIndex) -> Price?) {
    guard hasRecentPrices else { return }
    for share in shares {
      guard case .index(let factor) = share.offer.basis else { continue }
      if followed[share.priceName] == nil {
        followed[share.priceName] = index(share.id.gpuClass).map {
          FollowedPrice(index: $0.micros, factor: factor, at: time)
        }
      }
      followed[share.priceName]?.follow({ index(share.id.gpuClass)?.micros }, factor: factor, at: time)
    }
  }
}
