/// Finds the most GPUs that some windows have at one time.
struct OverlappingWindows {
  /// By how much the sum changes at each slot.
  private var changes: [Int64: Int64] = [:]

  mutating func add(gpus: Int64, from start: Int64, to end: Int64) {
    changes[start, default: 0] += gpus
    changes[end, default: 0] -= gpus
  }

  var peak: Int64 {
    var sum: Int64 = 0
    var peak: Int64 = 0
    for (_, change) in changes.sorted(by: { $0.key < $1.key }) {
      sum += change
      peak = max(peak, sum)
    }
    return peak
  }
}
