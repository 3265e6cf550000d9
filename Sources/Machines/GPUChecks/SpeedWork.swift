import Market

/// The work with which a GPU shows its speed and its memory.
///
/// First it fills the promised memory with cells, each of which is the end of a long chain of arithmetic. Then it walks
/// through those cells at random. Deriving a cell takes many times as long as reading it, so a GPU that has kept only some
/// of them is late.
public struct SpeedWork: Codable, Hashable, Sendable {
  /// A timed part.
  public enum Phase: String, Codable, CaseIterable, Sendable {
    case fill, walk

    /// What its time shows.
    public var figure: MachineSpeed.Figure { self == .fill ? .compute : .bandwidth }
  }

  /// How long each phase takes at the promised speed.
  public static let phaseMilliseconds: TimeSpan = 1000
  /// OpenCL need not allow a buffer of more than a quarter of the memory.
  public static let banks: Int = 4
  /// The size of a cell.
  public static let cellBytes: Int64 = MachineSpeed.cellBytes
  /// How many cells a walk reads.
  public static let readsPerWalk: Int = 64
  /// So many neighbouring walks read neighbouring cells, as a GPU needs for its full bandwidth.
  public static let lanes: UInt64 = 32
  /// The number of cells in a bank and that of walks are multiples of this.
  public static let groupSize: Int64 = 256
  static let operationsPerRound: Int64 = MachineSpeed.operationsPerRound

  /// The cells in each bank.
  public let bankCells: UInt32
  /// The length of a cell's chain.
  public let rounds: UInt32
  /// The number of walks.
  public let walks: UInt64

  /// The work for a provable speed.
  public init(for speed: MachineSpeed, milliseconds: TimeSpan = phaseMilliseconds) {
    func wholeGroups(_ count: Int64) -> Int64 { max(1, count / Self.groupSize) * Self.groupSize }
    let banks = Int64(Self.banks)
    bankCells = UInt32(wholeGroups(speed[.memory] * 1_000_000 / Self.cellBytes / banks))
    let operations = speed[.compute] * 1000 * milliseconds.milliseconds
    rounds = UInt32(operations / Self.operationsPerRound / (Int64(bankCells) * banks))
    let readBytes = speed[.bandwidth] * 1000 * milliseconds.milliseconds
    walks = UInt64(wholeGroups(readBytes / Self.cellBytes / Int64(Self.readsPerWalk)))
  }

  /// The number of cells or walks.
  public func items(in phase: Phase) -> UInt64 { phase == .fill ? UInt64(bankCells) * UInt64(Self.banks) : walks }

  /// The operations or bytes of a phase. Divided by microseconds, they give its figure.
  public func amount(of phase: Phase) -> Int64 {
    let perItem = phase == .fill ? Int64(rounds) * Self.operationsPerRound : Int64(Self.readsPerWalk) * Self.cellBytes
    return Int64(items(in: phase)) * perItem
  }

  /// The result of one cell or walk, computed without a GPU.
  ///
  /// - Parameter fillSeed: the seed with which the memory was filled.
  /// - Complexity: O(rounds) for a cell, and ``readsPerWalk`` times that for a walk.
  public func result(of item: UInt64, in phase: Phase, seed: UInt64, fillSeed: UInt64) -> UInt64 {
    guard phase == .walk else { return Cell(item, seed: seed, rounds: rounds).result }
    var state = Cell(item, seed: seed, rounds: 0)
    var route = Cell(item / Self.lanes, seed: seed, rounds: 4).result
    for step in 0..<Self.readsPerWalk {
      route = route &* 6_364_136_223_846_793_005 &+ 1
      // A lane must not keep its place among its neighbours, or half of the walks would need only half of the cells.
      let position = (((route >> 32) * UInt64(bankCells)) >> 32) ^ (item % Self.lanes)
      let bankStart = UInt64(step % Self.banks) * UInt64(bankCells)
      state.absorb(Cell(bankStart + position, seed: fillSeed, rounds: rounds))
    }
    return state.result
  }
}

/// Four words, mixed by the quarter round of ChaCha (RFC 8439, section 2.1).
private struct Cell {
  private var x: UInt32
  private var y: UInt32
  private var z: UInt32
  private var w: UInt32

  init(_ index: UInt64, seed: UInt64, rounds: UInt32) {
    x = UInt32(truncatingIfNeeded: index)
    y = UInt32(index >> 32)
    z = UInt32(truncatingIfNeeded: seed)
    w = UInt32(seed >> 32)
    for _ in 0..<rounds {
      // Without the index in each round, the chain could be run backwards from a result.
      z &+= UInt32(truncatingIfNeeded: index)
      mix()
    }
  }

  var result: UInt64 { UInt64(y) << 32 | UInt64(x) }

  mutating func absorb(_ other: Cell) {
    x ^= other.x
    y ^= other.y
    z ^= other.z
    w ^= other.w
    mix()
  }

  private mutating func mix() {
    func rotated(_ word: UInt32, by bits: UInt32) -> UInt32 { word &<< bits | word &>> (32 - bits) }
    x &+= y
    w = rotated(w ^ x, by: 16)
    z &+= w
    y = rotated(y ^ z, by: 12)
    x &+= y
    w = rotated(w ^ x, by: 8)
    z &+= w
    y = rotated(y ^ z, by: 7)
  }
}
