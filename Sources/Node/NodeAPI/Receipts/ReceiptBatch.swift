import Dispatch

/// Checks many receipts on all cores.
public enum ReceiptBatch {
  /// How many receipts one core checks in a row.
  private static let size = 64

  /// Checks the documents of files in their order.
  ///
  /// - Parameter another: is called for a document that is no valid receipt, which may be a proof of fraud.
  public static func check(
    _ files: [(name: String?, documents: [ArraySlice<UInt8>])],
    another: @Sendable (inout ReceiptVerdict, ArraySlice<UInt8>) -> Void = { _, _ in }
  ) -> [ReceiptVerdict] {
    let receipts = files.flatMap { file in
      file.documents.enumerated().map { (file: file.name, position: $0.offset + 1, bytes: $0.element) }
    }
    return map(count: receipts.count) { index in
      let receipt = receipts[index]
      var verdict = ReceiptVerdict(file: receipt.file, position: receipt.position, checking: receipt.bytes)
      if !verdict.valid { another(&verdict, receipt.bytes) }
      return verdict
    }
  }

  /// The values of `body` for `0..<count`, worked out on all cores.
  public static func map<Value: Sendable>(count: Int, _ body: @Sendable (Int) -> Value) -> [Value] {
    // The initializer below would write to the storage that all empty arrays share.
    guard count > 0 else { return [] }
    let batches = (count + size - 1) / size
    return [Value](unsafeUninitializedCapacity: count) { values, madeCount in
      // Safe, since each batch fills its own part.
      nonisolated(unsafe) let values = values
      DispatchQueue.concurrentPerform(iterations: batches) { number in
        for index in number * size..<min((number + 1) * size, count) {
          values.initializeElement(at: index, to: body(index))
        }
      }
      madeCount = count
    }
  }
}
