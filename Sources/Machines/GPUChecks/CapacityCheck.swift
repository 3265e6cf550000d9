import Market

/// The work with which a GPU shows that it computes: the product of two square matrices modulo 2^32, which follow from
/// a seed that the renter's node has just drawn. Integers give the same result on every maker's GPU.
public struct CapacityCheck: Sendable {
  /// The rows of a matrix, and its columns.
  public static let size = 512
  /// The length of an encoded product: row by row, each number in four bytes, little-endian.
  public static let productBytes = size * size * 4
  /// The seeds to draw from. Every JSON reader keeps 53 bits of a number.
  public static let seeds: Range<UInt64> = 0..<1 << 53
  /// An error in the highest bit alone escapes half of all vectors, so a wrong product passes with 2^-32 at most.
  private static let rounds = 32

  /// The first factor, row by row.
  public let left: [UInt32]
  /// The second factor, row by row.
  public let right: [UInt32]

  /// The work for one of a lease's GPUs, which are counted from 0. Each has its own.
  public init(seed: UInt64, gpu: Int) {
    var generator = SplitMix64(seed: seed &+ UInt64(gpu))
    left = Self.draw(Self.size * Self.size, using: &generator)
    right = Self.draw(Self.size * Self.size, using: &generator)
  }

  /// The encoded product, computed without a GPU: what a stand-in answers.
  ///
  /// Complexity: O(size^3).
  public func product() -> [UInt8] {
    let size = Self.size
    let columns = (0..<size * size).map { right[$0 % size * size + $0 / size] }
    let rows = (0..<size).flatMap { Self.multiply(columns, Array(left[$0 * size..<($0 + 1) * size])) }
    return rows.map(\.littleEndian).withUnsafeBytes { Array($0) }
  }

  /// Whether an encoded product is the right one, by Freivalds' test (1977): A(Bv) = Cv for random vectors v.
  ///
  /// Complexity: O(size^2).
  ///
  /// - Parameter secret: the seed of the vectors. Whoever knows it can forge a product that passes.
  public func accepts(_ encoded: ArraySlice<UInt8>, secret: UInt64) -> Bool {
    guard encoded.count == Self.productBytes else { return false }
    let product = encoded.withUnsafeBytes { bytes in
      left.indices.map { UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: $0 * 4, as: UInt32.self)) }
    }
    var generator = SplitMix64(seed: secret)
    return (0..<Self.rounds).allSatisfy { _ in
      let vector = Self.draw(Self.size, using: &generator)
      return Self.multiply(left, Self.multiply(right, vector)) == Self.multiply(product, vector)
    }
  }

  /// How many of a lease's GPUs have answered with a wrong or incomplete product.
  ///
  /// - Parameters:
  ///   - products: the encoded products, in the order of the GPUs.
  ///   - secret: as for ``accepts(_:secret:)``.
  public static func wrongProducts(in products: ArraySlice<UInt8>, gpus: Int, seed: UInt64, secret: UInt64) -> Int {
    (0..<gpus).count { gpu in
      let product = products.dropFirst(gpu * productBytes).prefix(productBytes)
      return !CapacityCheck(seed: seed, gpu: gpu).accepts(product, secret: secret &+ UInt64(gpu))
    }
  }

  private static func draw(_ count: Int, using generator: inout SplitMix64) -> [UInt32] {
    (0..<count).map { _ in UInt32(truncatingIfNeeded: generator.next()) }
  }

  private static func multiply(_ matrix: [UInt32], _ vector: [UInt32]) -> [UInt32] {
    precondition(matrix.count == size * size && vector.count == size)
    // Without checks of bounds the compiler uses vector instructions.
    return matrix.withUnsafeBufferPointer { matrix in
      vector.withUnsafeBufferPointer { vector in
        (0..<size).map { row in
          var sum: UInt32 = 0
          for column in 0..<size { sum &+= matrix[row &* size &+ column] &* vector[column] }
          return sum
        }
      }
    }
  }
}
