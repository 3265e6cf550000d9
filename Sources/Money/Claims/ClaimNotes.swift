import Market
import Records

/// What a provider has observed about a claim, and has to remember across restarts. It is never sent.
package struct ClaimNotes: Hashable, Sendable {
  private static let wordCount = 4

  /// The charge that the claim waits for, or last waited for.
  package var awaitedCharge: ClaimPosting.Kind?
  /// What its party had been billed for leases when it was made, less later credits, in micro-units.
  package var billedMicros: Int64 = 0
  /// Up to when outages are counted.
  package var observedUntil: Timestamp
  /// The withheld hours without a buyer that have passed during outages.
  package var lostGPUSeconds: Int64 = 0

  package init(observedUntil: Timestamp) {
    self.observedUntil = observedUntil
  }
}

extension ClaimNotes {
  /// The fields as big-endian words of 64 bits.
  package func encoded() -> [UInt8] {
    let words = [Int64(awaitedCharge?.rawValue ?? 0), billedMicros, observedUntil.milliseconds, lostGPUSeconds]
    return words.flatMap { word in (0..<8).reversed().map { UInt8(truncatingIfNeeded: word >> (8 * $0)) } }
  }

  package init(decoding bytes: [UInt8]) throws(DocumentError) {
    guard bytes.count == 8 * Self.wordCount else {
      throw .field("a claim's notes", value: "\(bytes.count) bytes", allowed: "\(8 * Self.wordCount) bytes")
    }
    func word(_ index: Int) -> Int64 { bytes.dropFirst(8 * index).prefix(8).reduce(0) { $0 << 8 | Int64($1) } }
    if word(0) != 0 { awaitedCharge = try Field.choice(word(0), "the charge") as ClaimPosting.Kind }
    billedMicros = try Field.number(word(1), "the billed amount", -(1 << 54)...1 << 54)
    observedUntil = try Field.time(UInt64(bitPattern: word(2)))
    lostGPUSeconds = try Field.number(word(3), "the lost GPU-seconds", 0...1 << 53)
  }
}
