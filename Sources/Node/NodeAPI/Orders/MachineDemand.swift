import Market

/// The least that a buyer accepts of the figures in a provider's profile. Cores, memory and disk are for a whole lease.
public struct MachineDemand: Codable, Hashable, Sendable {
  /// A figure that can be required.
  public typealias Figure = MachineDocument.Figure

  /// How one figure of a machine compares with the demand.
  public enum Verdict: Sendable {
    /// It is sufficient, or not required.
    case met
    /// The provider does not state it.
    case unknown
    /// It is less than required.
    case tooLow
    /// It is sufficient but only declared, and the demand is for a measured one.
    case notMeasured
  }

  /// Processor cores, in thousandths.
  public var millicores: Int64?
  /// RAM in MiB.
  public var memoryMib: Int64?
  /// Disk space in MiB.
  public var diskMib: Int64?
  /// The download bandwidth of the provider's site in Mbit/s.
  public var downloadMbps: Int64?
  /// The oldest acceptable NVIDIA driver.
  public var driver: DriverVersion?
  /// The oldest acceptable CUDA version.
  public var cuda: DriverVersion?
  /// What each GPU must be promised to do.
  public var speed: MachineSpeed?
  /// `true` counts only figures that the provider's worker has measured.
  public var isMeasuredOnly = false

  /// A demand that every machine meets.
  public init() {}

  /// The figures that are required.
  public var figures: [Figure] {
    let least = leastMachine
    return Figure.allCases.filter { least.level(of: $0) != nil }
  }

  /// Whether nothing is required.
  public var isEmpty: Bool { figures.isEmpty }

  /// Compares one figure of a lease's machine with the demand.
  public func verdict(on figure: Figure, of machine: MachineDocument) -> Verdict {
    guard let required = leastMachine.level(of: figure) else { return .met }
    guard let stated = machine.level(of: figure) else { return .unknown }
    guard stated >= required else { return .tooLow }
    let isMeasured = figure.speed != nil || machine.measured.contains(figure)
    return isMeasuredOnly && !isMeasured ? .notMeasured : .met
  }

  /// Whether a lease's machine is known to have everything that is required.
  public func isMet(by machine: MachineDocument) -> Bool {
    figures.allSatisfy { verdict(on: $0, of: machine) == .met }
  }

  /// The demand that asks for everything that this one and another ask for.
  public func combined(with other: MachineDemand) -> MachineDemand {
    func higher<Value: Comparable>(_ path: KeyPath<MachineDemand, Value?>) -> Value? {
      [self[keyPath: path], other[keyPath: path]].compactMap { $0 }.max()
    }
    var both = MachineDemand()
    both.millicores = higher(\.millicores)
    both.memoryMib = higher(\.memoryMib)
    both.diskMib = higher(\.diskMib)
    both.downloadMbps = higher(\.downloadMbps)
    both.driver = higher(\.driver)
    both.cuda = higher(\.cuda)
    both.speed = [speed, other.speed].compactMap(\.self).fastest
    both.isMeasuredOnly = isMeasuredOnly || other.isMeasuredOnly
    return both
  }

  /// The smallest machine that meets the demand.
  var leastMachine: MachineDocument {
    var machine = MachineDocument(gpus: 1)
    machine.millicores = millicores
    machine.memoryMib = memoryMib
    machine.diskMib = diskMib
    machine.downloadMbps = downloadMbps
    machine.driver = driver?.description
    machine.cuda = cuda?.description
    machine.speed = speed
    return machine
  }
}

extension MachineDocument {
  /// The value of a figure, in a form that can be compared with the same figure of another machine.
  enum Level: Comparable {
    case amount(Int64)
    case version(DriverVersion)
  }

  /// What a lease of an offer would get.
  ///
  /// - Parameters:
  ///   - perGPU: what the provider's profile states for one GPU; nil without a profile.
  ///   - offeredDriver: the driver in the offer itself, which counts only if the profile states none.
  ///   - isProbed: whether the provider's node read that driver from the machine.
  public init(gpus: Int64, perGPU: MachineDocument?, offeredDriver: String?, isProbed: Bool) {
    self = perGPU ?? MachineDocument(gpus: gpus)
    self.gpus = gpus
    millicores = millicores.map { $0 * gpus }
    memoryMib = memoryMib.map { $0 * gpus }
    diskMib = diskMib.map { $0 * gpus }
    guard driver == nil, let offeredDriver, DriverVersion(offeredDriver) != nil else { return }
    driver = offeredDriver
    measured = Figure.allCases.filter { $0 == .driver ? isProbed : measured.contains($0) }
  }

  /// Whether the provider has a machine with this many GPUs. True if it does not say.
  public var fitsOneMachine: Bool { gpus <= largestMachineGpus ?? .max }

  func level(of figure: Figure) -> Level? {
    switch figure {
    case .cores: millicores.map(Level.amount)
    case .memory: memoryMib.map(Level.amount)
    case .disk: diskMib.map(Level.amount)
    case .bandwidth: downloadMbps.map(Level.amount)
    case .driver: driver.flatMap { DriverVersion($0) }.map(Level.version)
    case .cuda: cuda.flatMap { DriverVersion($0) }.map(Level.version)
    case .compute, .usableVRAM, .vramSpeed, .diskSpeed:
      figure.speed.flatMap { speed?[$0] }.flatMap { $0 > 0 ? Level.amount($0) : nil }
    }
  }
}

extension OrderDocument {
  /// What a lease of this many GPUs of an offer would get.
  public func leasedMachine(gpus: Int64) -> MachineDocument {
    let isProbed = attributes?.probed?.contains(Attribute.driver.name) == true
    return MachineDocument(gpus: gpus, perGPU: machine, offeredDriver: attributes?.driver, isProbed: isProbed)
  }
}
