import Market

/// The resources that come with a provider's GPUs, according to its profile. Unknown figures are nil.
public struct MachineDocument: Codable, Hashable, Sendable {
  /// A figure that the provider's worker may have measured.
  public enum Figure: String, Codable, CaseIterable, Sendable {
    case cores, memory, disk, bandwidth, driver, cuda
    case compute
    case usableVRAM = "usable-vram"
    case vramSpeed = "vram-speed"
    case diskSpeed = "disk-speed"

    /// The figures that an owner can also declare.
    public static let declarable: [Figure] = allCases.filter { $0.speed == nil }

    /// The part of the machine's speed that it is, if any.
    var speed: MachineSpeed.Figure? {
      switch self {
      case .compute: .compute
      case .usableVRAM: .memory
      case .vramSpeed: .bandwidth
      case .diskSpeed: .disk
      case .cores, .memory, .disk, .bandwidth, .driver, .cuda: nil
      }
    }
  }

  /// The number of GPUs that the cores, the memory and the disk come with.
  public var gpus: Int64
  /// The most GPUs of this class in one machine.
  public var largestMachineGpus: Int64?
  /// Thousandths of a processor core.
  public var millicores: Int64?
  /// Main memory in MiB.
  public var memoryMib: Int64?
  /// Disk space in MiB.
  public var diskMib: Int64?
  /// The download bandwidth of the provider's site in Mbit/s.
  public var downloadMbps: Int64?
  /// The upload bandwidth of the provider's site in Mbit/s.
  public var uploadMbps: Int64?
  /// The version of the GPU driver. It overrides the one in an offer's `attributes`.
  public var driver: String?
  /// The highest CUDA version that the driver supports.
  public var cuda: String?
  /// Images that start without a download.
  public var images: [String] = []
  /// The figures that the provider's worker has measured. Its owner declares the others.
  public var measured: [Figure] = []
  /// What each lease is kept from doing. A rate is nil if it has no limit.
  public var limits: LeaseLimits?
  /// `true` if pip and uv install the PyTorch that the machine can run.
  @OmittedIfFalse public var fitsPackages: Bool = false
  /// The processors' instruction set. `other` also stands for several in one cluster.
  public var architecture: ProcessorArchitecture?
  /// What each GPU is promised to do. Absent if the machine is not measured.
  public var speed: MachineSpeed?
  /// In a quote or a plan: the median promise for the class.
  public var medianSpeed: MachineSpeed?
  /// The figures in one line, for a person. An order does not have it.
  public var text: String?

  /// A document without figures.
  public init(gpus: Int64) { self.gpus = gpus }
}

/// A provider's terms for strangers, according to its profile.
public struct ProviderTermsDocument: Codable, Hashable, Sendable {
  /// What ending a lease early costs.
  public enum EarlyEnd: String, Codable, Sendable {
    case wholeWindow = "whole_window"
    case timeUsed = "time_used"
  }

  /// Whether credit and advance payments must cover the whole lease.
  public var requiresCover: Bool
  /// How much a stranger may owe, in micro-units.
  public var creditMicros: Int64
  /// What ending a lease early costs. Nil for a term that this version does not know.
  public var earlyEnd: EarlyEnd?
  /// The kinds of payment that the provider accepts, as `pay` names them.
  public var payments: [String]
  /// The chain on which the provider takes deposits, such as `base` or `chain 31337`. Nil if it takes none.
  public var depositChain: String?
  /// Whether it takes automatic Lightning payments. Nil if it does not.
  @OmittedIfFalse public var takesLightning: Bool = false
  /// Its fee for reselling a renter's hours, in basis points. Nil if it does not resell.
  public var resaleFeeBasisPoints: Int64?
  /// Whether it records pledges. Nil if it does not resell.
  public var takesPledges: Bool?
  /// `true` if a pause ends the container's processes instead of freezing them, and keeps only `/workspace`.
  @OmittedIfFalse public var pauseRestarts: Bool = false
  /// `true` if it sells several machines that reach each other.
  @OmittedIfFalse public var connectsLeases: Bool = false
  /// `true` if it reports all work on a machine, and applies an idle limit while the renter's node is off.
  @OmittedIfFalse public var reportsActivity: Bool = false
  /// `true` if it gives the disk of an ended lease to the same workspace's next one.
  @OmittedIfFalse public var keepsDisks: Bool = false
  /// For how long it keeps `/workspace` after the end of an unattended lease; missing if it runs no lease unattended.
  public var unattendedKeepMs: TimeSpan?
  /// The terms in one line, for a person. An order does not have it.
  public var text: String?

  public init(requiresCover: Bool, creditMicros: Int64, earlyEnd: EarlyEnd?, payments: [String]) {
    self.requiresCover = requiresCover
    self.creditMicros = creditMicros
    self.earlyEnd = earlyEnd
    self.payments = payments
  }
}
