extension RandomAccessCollection where Index == Int {
  /// The first index whose element satisfies `isPast`, which all elements after it must satisfy as well; the end index
  /// when there is none. O(log n).
  @inlinable
  public func partitioningIndex(where isPast: (Element) -> Bool) -> Int {
    var (low, high) = (startIndex, endIndex)
    while low < high {
      let middle = (low + high) / 2
      if isPast(self[middle]) { high = middle } else { low = middle + 1 }
    }
    return low
  }
}
