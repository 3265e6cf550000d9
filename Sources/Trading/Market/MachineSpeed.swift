/// What one GPU and its lease's disk can do, as promised, required or found. A figure of 0 is not stated.
public struct MachineSpeed: Codable, Hashable, Sendable {
  /// One of the four figures.
  public enum Figure: CaseIterable, Sendable {
    case compute, memory, bandwidth, disk

    /// The unit in which people read and type it, which is a thousand of the stored ones.
    public var unit: String {
      switch self {
      case .compute: "Gop/s"
      case .memory: "GB"
      case .bandwidth, .disk: "GB/s"
      }
    }

    /// Its name in a sentence.
    public var noun: String {
      switch self {
      case .compute: "compute"
      case .memory: "usable VRAM"
      case .bandwidth: "VRAM speed"
      case .disk: "disk speed"
      }
    }
  }

  /// Millions of 32-bit integer operations per second.
  public let computeMops: UInt32
  /// The GPU memory that a program can fill, in millions of bytes.
  public let vramMb: UInt32
  /// How fast it is read.
  public let vramMbPerSecond: UInt32
  /// How fast a file is written, synced and read.
  public let diskMbPerSecond: UInt32

  public init(computeMops: UInt32 = 0, vramMb: UInt32 = 0, vramMbPerSecond: UInt32 = 0, diskMbPerSecond: UInt32 = 0) {
    self.computeMops = computeMops
    self.vramMb = vramMb
    self.vramMbPerSecond = vramMbPerSecond
    self.diskMbPerSecond = diskMbPerSecond
  }

  /// A speed with a value for each figure.
  public init(_ value: (Figure) -> Int64) {
    self.init(
      computeMops: UInt32(clamping: value(.compute)), vramMb: UInt32(clamping: value(.memory)),
      vramMbPerSecond: UInt32(clamping: value(.bandwidth)), diskMbPerSecond: UInt32(clamping: value(.disk)))
  }

  /// Reads figures, any of which may be left out.
  public init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    computeMops = try fields.decodeIfPresent(UInt32.self, forKey: .computeMops) ?? 0
    vramMb = try fields.decodeIfPresent(UInt32.self, forKey: .vramMb) ?? 0
    vramMbPerSecond = try fields.decodeIfPresent(UInt32.self, forKey: .vramMbPerSecond) ?? 0
    diskMbPerSecond = try fields.decodeIfPresent(UInt32.self, forKey: .diskMbPerSecond) ?? 0
  }

  public subscript(figure: Figure) -> Int64 {
    get {
      switch figure {
      case .compute: Int64(computeMops)
      case .memory: Int64(vramMb)
      case .bandwidth: Int64(vramMbPerSecond)
      case .disk: Int64(diskMbPerSecond)
      }
    }
    set { self = MachineSpeed { $0 == figure ? newValue : self[$0] } }
  }

  /// A figure in its unit, rounded down to at least three digits, so that requiring what is shown finds the machine.
  public func number(of figure: Figure) -> String {
    let value = self[figure]
    let decimals = String(1000 + value % 1000).dropFirst().prefix(max(0, 6 - String(value).count))
    let trimmed = decimals.dropLast(decimals.reversed().prefix { $0 == "0" }.count)
    return trimmed.isEmpty ? "\(value / 1000)" : "\(value / 1000).\(trimmed)"
  }

  /// Such as `780 GB/s VRAM speed`; nil if the figure is not stated.
  public func text(of figure: Figure) -> String? {
    self[figure] > 0 ? "\(number(of: figure)) \(figure.unit) \(figure.noun)" : nil
  }

  /// All stated figures, each followed by its counterpart in another speed, such as `(median 790)`.
  public func text(beside other: MachineSpeed? = nil, called label: String = "") -> String {
    let parts = Figure.allCases.compactMap { figure -> String? in
      guard let own = text(of: figure) else { return nil }
      return other.map { "\(own) (\(label) \($0.number(of: figure)))" } ?? own
    }
    return parts.joined(separator: ", ")
  }
}

extension Collection<MachineSpeed> {
  /// The lowest of each figure; nil without speeds.
  public var slowest: MachineSpeed? { ranked(0) }
  /// The median of each figure; nil without speeds.
  public var median: MachineSpeed? { ranked((count - 1) / 2) }
  /// The highest of each figure; nil without speeds.
  public var fastest: MachineSpeed? { ranked(count - 1) }

  private func ranked(_ rank: Int) -> MachineSpeed? {
    isEmpty ? nil : MachineSpeed { figure in map { $0[figure] }.sorted()[rank] }
  }
}
