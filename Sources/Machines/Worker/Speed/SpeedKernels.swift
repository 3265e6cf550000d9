import GPUChecks
import Hardware

/// Runs ``SpeedWork`` on one GPU.
package final class SpeedKernels: Sendable {
  /// The same arithmetic as ``SpeedWork/result(of:in:seed:fillSeed:)``.
  package static let source: String = """
    #define MIX(x, y, z, w) \\
      x += y; w = rotate(w ^ x, 16u); z += w; y = rotate(y ^ z, 12u); \\
      x += y; w = rotate(w ^ x, 8u); z += w; y = rotate(y ^ z, 7u);
    #define READ(bank, position) bank[position]
    #define STEP(bank) \\
      route = route * 6364136223846793005ul + 1; \\
      cell = READ(bank, mul_hi((uint)(route >> 32), (uint)bank_cells) ^ lane); \\
      x ^= cell.x; y ^= cell.y; z ^= cell.z; w ^= cell.w; \\
      MIX(x, y, z, w)

    uint4 derive(ulong index, ulong seed, uint rounds) {
      uint x = index, y = index >> 32, z = seed, w = seed >> 32;
      for (uint count = 0; count < rounds; count++) {
        z += (uint)index;
        MIX(x, y, z, w)
      }
      return (uint4)(x, y, z, w);
    }

    void report(ulong item, uint x, uint y, global const ulong *targets, global ulong *found) {
      uint slot = x % \(SpeedChallenge.slots);
      if (targets[slot] == upsample(y, x)) found[slot] = item;
    }

    kernel void fill(global const ulong *targets, global ulong *found, global uint4 *bank,
                     ulong first, ulong seed, ulong bank_start, ulong rounds) {
      ulong item = first + get_global_id(0);
      uint4 cell = derive(item, seed, rounds);
      bank[item - bank_start] = cell;
      report(item, cell.x, cell.y, targets, found);
    }

    kernel void walk(global const ulong *targets, global ulong *found, global const uint4 *bank0,
                     global const uint4 *bank1, global const uint4 *bank2, global const uint4 *bank3,
                     ulong first, ulong seed, ulong bank_cells) {
      ulong item = first + get_global_id(0);
      uint lane = item % \(SpeedWork.lanes), x = item, y = item >> 32, z = seed, w = seed >> 32;
      uint4 cell = derive(item / \(SpeedWork.lanes), seed, 4);
      ulong route = upsample(cell.y, cell.x);
      for (uint count = 0; count < \(SpeedWork.readsPerWalk / SpeedWork.banks); count++) {
        STEP(bank0) STEP(bank1) STEP(bank2) STEP(bank3)
      }
      report(item, x, y, targets, found);
    }
    """

  /// Drivers may count a kernel's items in 32 bits, and stop a kernel that keeps a display waiting.
  private static let itemsPerLaunch: UInt64 = 1 << 26
  /// PoCL compiles a kernel again for more than 65,535 items, which must happen before it is timed.
  private static let warmUpWalks: UInt64 = 1 << 16

  package let work: SpeedWork
  private let program: OpenCLProgram
  private let banks: [OpenCLProgram.Buffer]

  /// Builds the kernels, and runs them on a few megabytes so that the driver finishes compiling them.
  static func compile(on device: OpenCLDevice) throws -> OpenCLProgram {
    let program = try OpenCLProgram(source, on: device)
    _ = try SpeedKernels(program, work: SpeedWork(for: SpeedCalibration.firstGuess))
    return program
  }

  /// Allocates the memory and runs each kernel once, since drivers put off both until the first use.
  package init(_ program: OpenCLProgram, work: SpeedWork) throws {
    guard work.bankCells > 0, Int64(work.bankCells).isMultiple(of: SpeedWork.groupSize) else {
      throw StorageError("a bank must have a multiple of \(SpeedWork.groupSize) cells")
    }
    self.work = work
    self.program = program
    let bankBytes = Int(work.bankCells) * Int(SpeedWork.cellBytes)
    banks = try (0..<SpeedWork.banks).map { _ in try program.buffer(bytes: bankBytes) }
    try run(.fill, SpeedChallenge(seed: 0), rounds: 0)
    try run(.walk, SpeedChallenge(seed: 0), items: min(work.walks, Self.warmUpWalks))
  }

  /// Runs a phase, or only its first items.
  ///
  /// - Returns: the item of each target.
  @discardableResult
  package func run(_ phase: SpeedWork.Phase, _ challenge: SpeedChallenge, items: UInt64? = nil, rounds: UInt32? = nil)
    throws -> [UInt64]
  {
    var table = [UInt64](repeating: 0, count: SpeedChallenge.slots)
    let found = try program.buffer(copying: table)
    for target in challenge.targets { table[SpeedChallenge.slot(of: target)] = target }
    let tables = [try program.buffer(copying: table), found]

    let bankCells = UInt64(work.bankCells)
    let all = 0..<(items ?? work.items(in: phase))
    switch phase {
    case .fill:
      for (number, bank) in banks.enumerated() {
        let start = UInt64(number) * bankCells
        let numbers = [challenge.seed, start, UInt64(rounds ?? work.rounds)]
        try launch(phase, all.clamped(to: start..<start + bankCells), buffers: tables + [bank], numbers: numbers)
      }
    case .walk: try launch(phase, all, buffers: tables + banks, numbers: [challenge.seed, bankCells])
    }
    let itemsBySlot: [UInt64] = try program.read(found)
    return challenge.targets.map { itemsBySlot[SpeedChallenge.slot(of: $0)] }
  }

  private func launch(
    _ phase: SpeedWork.Phase, _ items: Range<UInt64>, buffers: [OpenCLProgram.Buffer], numbers: [UInt64]
  ) throws {
    for first in stride(from: items.lowerBound, to: items.upperBound, by: Int(Self.itemsPerLaunch)) {
      let count = Int(min(Self.itemsPerLaunch, items.upperBound - first))
      try program.enqueue(
        phase.rawValue, buffers: buffers, numbers: [first] + numbers, items: [count], group: [Int(SpeedWork.groupSize)])
    }
  }
}
