import Market

/// What a lease has besides its GPUs, as promised or as found. A figure is nil when it is unknown.
public struct LeaseResources: Hashable, Sendable {
  /// Thousandths of a logical processor.
  public var milliCores: Int64?
  /// The memory limit.
  public var memoryBytes: Int64?
  /// The size of the disk, however full it is.
  public var diskBytes: Int64?
  /// The version of the GPUs' driver.
  public var driver: String?
  /// The newest CUDA version that the driver supports.
  public var cuda: String?
  /// What each GPU can do. Only a speed test can find that.
  public var speed: MachineSpeed?

  /// Resources with the figures that are known.
  public init(
    milliCores: Int64? = nil, memoryBytes: Int64? = nil, diskBytes: Int64? = nil, driver: String? = nil,
    cuda: String? = nil, speed: MachineSpeed? = nil
  ) {
    self.milliCores = milliCores
    self.memoryBytes = memoryBytes
    self.diskBytes = diskBytes
    self.driver = driver
    self.cuda = cuda
    self.speed = speed
  }

  /// The resources of a lease with this many GPUs, if these are the resources for one.
  public func multiplied(byGPUs gpus: Int32) -> LeaseResources {
    func total(_ figure: Int64?) -> Int64? { figure.map { Int64(clamping: Int128($0) * Int128(gpus)) } }
    return LeaseResources(
      milliCores: total(milliCores), memoryBytes: total(memoryBytes), diskBytes: total(diskBytes), driver: driver,
      cuda: cuda, speed: speed)
  }

  /// What these resources lack of a promise, for people; nil when they keep it. Only figures that both sides know are
  /// compared. The text has only numbers from either side, so it is safe to show.
  public func shortfall(from promised: LeaseResources) -> String? {
    let shortfalls = [
      Self.shortfall("cores", milliCores, promised.milliCores, percent: 95) { Self.tenths($0, of: 1000) },
      Self.shortfall("memory", memoryBytes, promised.memoryBytes, percent: 95, Self.size),
      // The file system's own tables take up to 7 % of a small disk.
      Self.shortfall("disk", diskBytes, promised.diskBytes, percent: 90, Self.size),
      // Releases of one driver branch run the same programs.
      Self.shortfall("driver", driver, promised.driver, comparingParts: 1),
      Self.shortfall("CUDA", cuda, promised.cuda, comparingParts: 2),
    ].compactMap { $0 }
    return shortfalls.isEmpty ? nil : shortfalls.joined(separator: "; ")
  }

  /// - Parameter percent: how much of the promised amount is enough.
  private static func shortfall(
    _ name: String, _ found: Int64?, _ promised: Int64?, percent: Int128, _ format: (Int64) -> String
  ) -> String? {
    guard let found, let promised, promised > 0, Int128(found) * 100 < Int128(promised) * percent else { return nil }
    return "\(name): promised \(format(promised)), found \(format(max(0, found)))"
  }

  private static func shortfall(_ name: String, _ found: String?, _ promised: String?, comparingParts parts: Int)
    -> String?
  {
    let foundNumbers = numbers(in: found)
    let promisedNumbers = numbers(in: promised)
    let count = min(parts, foundNumbers.count, promisedNumbers.count)
    guard foundNumbers.prefix(count).lexicographicallyPrecedes(promisedNumbers.prefix(count)) else { return nil }
    func text(_ numbers: [UInt32]) -> String { numbers.prefix(count).map(String.init).joined(separator: ".") }
    return "\(name): promised \(text(promisedNumbers)), found \(text(foundNumbers))"
  }

  /// The leading numbers of a version such as `570.86.15`.
  private static func numbers(in version: String?) -> [UInt32] {
    let parts = (version ?? "").split(separator: ".", maxSplits: 2, omittingEmptySubsequences: false)
    return parts.map { UInt32($0) }.prefix { $0 != nil }.compactMap { $0 }
  }

  private static func size(_ bytes: Int64) -> String {
    bytes < 1_000_000_000 ? "\(bytes / 1_000_000) MB" : "\(tenths(bytes, of: 1_000_000_000)) GB"
  }

  private static func tenths(_ amount: Int64, of unit: Int64) -> String {
    let tenth = amount % unit * 10 / unit
    return tenth == 0 ? "\(amount / unit)" : "\(amount / unit).\(tenth)"
  }
}
