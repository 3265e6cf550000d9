/// Zeller's delta debugging: finds the few steps of a run that a failure needs.
public enum DeltaDebugging {
  /// Removes halves, quarters and so on down to single steps, and keeps each removal after which the run still fails.
  public static func minimize(_ steps: [Int], stillFails: ([Int]) -> Bool) -> [Int] {
    var kept = steps
    var size = steps.count
    repeat {
      size = max(1, size / 2)
      var start = 0
      while start < kept.count {
        let end = min(start + size, kept.count)
        var fewer = kept
        fewer.removeSubrange(start..<end)
        if stillFails(fewer) { kept = fewer } else { start = end }
      }
    } while size > 1
    return kept
  }
}
