/// A GPU of this machine, as its driver describes it.
public struct GPUDevice: Codable, Hashable, Sendable {
  /// How many programs may compute on a GPU at once.
  public enum ComputeMode: String, Codable, Sendable {
    case `default`, exclusive, prohibited
  }

  /// The source that reported it.
  public var source: HardwareSource
  /// Its index among the source's GPUs, from 0.
  public var index: Int
  /// Who makes it.
  public var vendor: String
  /// The maker's name for the board, such as `NVIDIA H100 80GB HBM3`.
  public var name: String
  /// The board's unchanging id; nil when the driver does not report it.
  public var uuid: String?
  /// Its memory in MiB, rounded down; 0 for a GPU in MIG mode whose memory only root may read.
  public var memoryMiB: Int64
  /// The driver's version; nil when the driver does not report it.
  public var driver: String?
  /// The newest CUDA version that the driver supports, such as `12.8`; nil when the driver does not report it.
  public var cuda: String?
  /// Its power limit in watts, rounded up; nil when the driver does not report it.
  public var powerCapWatts: Int64?
  /// How busy it is, 0 to 100; nil when the driver does not report it.
  public var loadPercent: Int64?
  /// The power that it draws now; nil when the driver does not report it.
  public var drawWatts: Int64?
  /// Its temperature; nil when the driver does not report it.
  public var celsius: Int64?
  /// The memory that is in use; nil when the driver does not report it.
  public var usedMiB: Int64?
  /// `nvlink` when a link is up, otherwise `pcie`; nil when the driver does not report it.
  public var interconnect: String?
  /// Whether it is cut into instances (MIG) or is a partition of a board, so that it cannot be sold as a whole.
  public var isPartitioned: Bool
  /// Its address on the PCI bus, such as `0000:3b:00.0`; nil when the driver does not report it.
  public var pciAddress: String?
  /// The PCI addresses of the GPUs and switches at the other ends of its NVLinks.
  public var linkedAddresses: [String] = []
  /// How many programs compute on it; nil when the driver does not report it.
  public var computeProcesses: Int?
  public var drivesDisplay = false
  /// Nil when the driver does not report it.
  public var computeMode: ComputeMode?
  /// Whether the driver keeps it started between programs; nil when the driver does not report it.
  public var isPersistent: Bool?

  /// A GPU with what every source reports.
  public init(source: HardwareSource, index: Int, vendor: String, name: String, memoryMiB: Int64) {
    self.source = source
    self.index = index
    self.vendor = vendor
    self.name = name
    self.memoryMiB = memoryMiB
    isPartitioned = false
  }
}

/// Where the list of GPUs comes from.
public enum HardwareSource: String, Codable, Hashable, Sendable {
  /// NVIDIA's management library, `libnvidia-ml.so.1`.
  case nvml
  /// AMD's command `rocm-smi`.
  case rocmSMI = "rocm-smi"
  /// The command that takes its place in later releases of ROCm.
  case amdSMI = "amd-smi"
}

/// The result of asking one source.
public struct SourceReport: Codable, Hashable, Sendable {
  /// Whether the source answered.
  public enum Outcome: Codable, Hashable, Sendable {
    /// It answered; it may have no GPU.
    case read
    /// It is not installed, which is usual; says what was looked for.
    case absent(String)
    /// It is installed and does not work; says why.
    case failed(String)
  }

  public var source: HardwareSource
  /// Whether it answered.
  public var outcome: Outcome
  /// Problems with single GPUs.
  public var problems: [String]

  /// A report without problems with single GPUs.
  public init(_ source: HardwareSource, _ outcome: Outcome) {
    self.source = source
    self.outcome = outcome
    problems = []
  }
}

/// The GPUs of this machine.
public struct HardwareReport: Codable, Hashable, Sendable {
  /// The GPUs, source by source in each source's own order.
  public var devices: [GPUDevice]
  /// The result of each source.
  public var sources: [SourceReport]
}
