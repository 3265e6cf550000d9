import Market

/// The GPUs of a machine: what `devices --json` prints.
public struct DevicesDocument: Codable, Hashable, Sendable {
  /// The GPUs, source by source.
  public var devices: [DeviceDocument]
  /// What each source said.
  public var sources: [DeviceSourceDocument]

  /// A list of GPUs and what each source said.
  public init(devices: [DeviceDocument], sources: [DeviceSourceDocument]) {
    self.devices = devices
    self.sources = sources
  }

  /// The advice about the GPUs without a class, once for each kind of GPU.
  public var advice: [String] { devices.compactMap(\.advice).distinct() }
}

/// One GPU, as its driver describes it; what the driver does not report is missing.
public struct DeviceDocument: Codable, Hashable, Sendable {
  /// `nvml` or `rocm-smi`.
  public var source: String
  /// Its index among the source's GPUs, from 0.
  public var index: Int
  /// Who makes it.
  public var vendor: String
  /// The maker's name for the board.
  public var name: String
  /// The board's unchanging id.
  public var uuid: String?
  /// Video memory in MiB.
  public var vramMib: Int64
  /// How the GPUs are joined: `nvlink` or `pcie`.
  public var interconnect: String?
  /// The driver's version.
  public var driver: String?
  /// Its power limit in watts.
  public var wattsPerGpu: Int64?
  /// How busy it is, 0 to 100; nil when the driver does not report it.
  public var loadPercent: Int64?
  /// The power that it draws now; nil when the driver does not report it.
  public var drawWatts: Int64?
  /// The memory that is in use; nil when the driver does not report it.
  public var usedMib: Int64?
  /// Whether it is cut into instances (MIG) and therefore not for sale as a whole.
  public var partitioned: Bool
  /// Its class; nil when the network has none for it, or when no network is known.
  public var gpuClass: String?
  /// For a whole GPU without a class in a known network: why it has none, and what its owner can do.
  public var advice: String?

  /// A GPU with what every source reports.
  public init(source: String, index: Int, vendor: String, name: String, vramMib: Int64) {
    self.source = source
    self.index = index
    self.vendor = vendor
    self.name = name
    self.vramMib = vramMib
    partitioned = false
  }

  /// Sets its class, or the advice if it has none. A partitioned GPU gets neither.
  public mutating func classify(among classes: [NetworkDocument.GPUClassDocument]) {
    guard !partitioned else { return }
    gpuClass = GPUClassMatching.gpuClass(name: name, memoryMiB: vramMib, among: classes)
    advice = gpuClass == nil ? GPUClassMatching.advice(name: name, memoryMiB: vramMib, among: classes) : nil
  }
}

/// What one source of GPUs said.
public struct DeviceSourceDocument: Codable, Hashable, Sendable {
  /// Whether a source answered.
  public enum State: String, OpenEnum {
    case read, absent, failed, unknown
  }

  /// `nvml` or `rocm-smi`.
  public var source: String
  /// `read` (it answered, and may have no GPU), `absent` (it is not installed) or `failed`.
  public var state: State
  /// Why it is absent or failed.
  public var detail: String?
  /// Problems with single GPUs.
  public var problems: [String]

  /// A source in `state`.
  public init(source: String, state: State, detail: String? = nil, problems: [String] = []) {
    self.source = source
    self.state = state
    self.detail = detail
    self.problems = problems
  }
}
