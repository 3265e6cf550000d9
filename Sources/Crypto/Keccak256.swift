/// Keccak-256 as Ethereum uses it: the sponge of FIPS 202 with the original padding, so it differs from SHA3-256.
///
/// libsodium does not provide it. It hashes short, public inputs such as addresses and transactions, so it is written
/// for clarity rather than speed.
public enum Keccak256 {
  /// How many bytes the sponge absorbs between two permutations.
  private static let blockBytes = 136
  private static let digestBytes = 32
  private static let rounds = 24

  /// The 32 bytes of the digest of `bytes`.
  public static func hash(_ bytes: some Sequence<UInt8>) -> [UInt8] {
    var padded = Array(bytes)
    padded.append(0x01)
    while !padded.count.isMultiple(of: blockBytes) {
      padded.append(0)
    }
    padded[padded.count - 1] |= 0x80

    // The state is 5 × 5 little-endian lanes; lane (x, y) is at index x + 5y.
    var lanes = [UInt64](repeating: 0, count: 25)
    for start in stride(from: 0, to: padded.count, by: blockBytes) {
      for offset in 0..<blockBytes {
        lanes[offset / 8] ^= UInt64(padded[start + offset]) << (offset % 8 * 8)
      }
      permute(&lanes)
    }
    return (0..<digestBytes).map { offset in
      UInt8(truncatingIfNeeded: lanes[offset / 8] >> (offset % 8 * 8))
    }
  }

  /// Keccak-f[1600] (FIPS 202, section 3.3).
  private static func permute(_ lanes: inout [UInt64]) {
    var shiftRegister: UInt8 = 1
    for _ in 0..<rounds {
      theta(&lanes)
      rhoAndPi(&lanes)
      chi(&lanes)
      lanes[0] ^= nextRoundConstant(&shiftRegister)
    }
  }

  /// Mixes the parities of the two neighbouring columns into each lane.
  private static func theta(_ lanes: inout [UInt64]) {
    var parities = [UInt64](repeating: 0, count: 5)
    for index in lanes.indices {
      parities[index % 5] ^= lanes[index]
    }
    for index in lanes.indices {
      lanes[index] ^= parities[(index + 4) % 5] ^ rotated(parities[(index + 1) % 5], by: 1)
    }
  }

  /// Rotates each lane and moves it from (x, y) to (y, 2x + 3y). One cycle visits every lane except the first.
  private static func rhoAndPi(_ lanes: inout [UInt64]) {
    let source = lanes
    var x = 1
    var y = 0
    for step in 1...24 {
      let nextY = (2 * x + 3 * y) % 5
      let offset = step * (step + 1) / 2
      lanes[y + 5 * nextY] = rotated(source[x + 5 * y], by: offset % 64)
      x = y
      y = nextY
    }
  }

  /// Combines each lane with the next two in its row.
  private static func chi(_ lanes: inout [UInt64]) {
    let source = lanes
    for row in stride(from: 0, to: 25, by: 5) {
      for x in 0..<5 {
        let next = source[row + (x + 1) % 5]
        let afterNext = source[row + (x + 2) % 5]
        lanes[row + x] ^= ~next & afterNext
      }
    }
  }

  /// Takes seven bits from the shift register with the polynomial x⁸ + x⁶ + x⁵ + x⁴ + 1 (FIPS 202, section 3.2.5).
  private static func nextRoundConstant(_ register: inout UInt8) -> UInt64 {
    var constant: UInt64 = 0
    for bit in 0..<7 {
      let position: Int = (1 << bit) - 1
      constant |= UInt64(register & 1) << position
      let feedback: UInt8 = register & 0x80 == 0 ? 0 : 0x71
      register = (register << 1) ^ feedback
    }
    return constant
  }

  private static func rotated(_ lane: UInt64, by count: Int) -> UInt64 {
    (lane << count) | (lane >> (64 - count))
  }
}
