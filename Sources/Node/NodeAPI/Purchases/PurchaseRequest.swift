import Market
import NodeCrypto
import WorkerProtocol

/// What a renter wants to buy. Set either `machines` or `extends`.
public struct PurchaseRequest: Codable, Hashable, Sendable {
  /// The kinds of machine that will do; nil for an extension.
  public var machines: [MachineRequest]?
  /// The id of the lease whose machine continues; nil for a new machine.
  public var extends: String?
  /// How much time to buy. A provider's shortest lease may be longer.
  public var durationMs: TimeSpan
  /// The most that the rental may cost. It then starts now at a provider that bills by use, and is as long as this
  /// amount, the free hours, your cover and `duration_ms` allow.
  public var atMostMicros: Int64?
  /// How many machines, all from one provider. The default is 1.
  public var count: Int64?
  /// How long the whole work takes, if more time will be bought later. It affects only the ranking.
  public var workMs: TimeSpan?
  /// `true` accepts only machines that are free now, instead of booking one for later.
  @OmittedIfFalse public var startsNow: Bool = false
  /// The region in or near which the machine should be.
  public var near: String?
  /// The region that the offer must state.
  public var region: String?
  /// The only provider to buy from: its id, or the beginning of it.
  public var provider: String?
  /// The ids of providers not to buy from.
  public var avoidedProviders: [String]?
  /// The highest price per GPU-hour, in micro-units. Without this or a machine's `hourly_micros`, it is five times the
  /// class's reference price. An extension may also cost as much as its lease.
  public var priceMicros: Int64?
  /// `true` also accepts a provider from which the renter may get no shell automatically.
  @OmittedIfFalse public var byHand: Bool = false
  /// `false` makes the lease pause while the renter's node is off. Defaults to `true`, unless the provider would keep
  /// the wallet's advance.
  public var unattended: Bool?
  /// The start command.
  public var command: String?
  /// Variables for the start command and for shells. `REGISTRY_USERNAME` and `REGISTRY_PASSWORD` log in to the registry
  /// of a private image.
  public var environment: [String: String]?
  /// The name under which several machines reach each other.
  public var group: String?
  /// The workspace to restore on the machine and to save from it. API tokens cannot use one.
  public var workspace: String?
  /// `false` saves nothing. By default, a new machine without `workspace` gets an automatic one, with limits.
  public var savesFiles: Bool?
  /// A name for the machine's disk. The same caller's next purchase with that name gets it back, if it is still there.
  public var keptDisk: String?
  /// `true` accepts only providers that charge for the time used when a lease ends early.
  @OmittedIfFalse public var billedByUse: Bool = false
  /// After how long without a login, traffic or work the lease ends.
  public var stopIdleMs: TimeSpan?
  /// `true` uses the orders that have arrived while the node is catching up, instead of waiting for the whole market. A
  /// better price may be missing.
  @OmittedIfFalse public var partialMarket: Bool = false
  /// `true` also accepts a chain: adjacent offers of one provider, as one rental with a lease for each. It does not
  /// apply with `count` or `at_most_micros`.
  @OmittedIfFalse public var chains: Bool = false

  public init(machines: [MachineRequest], durationMs: TimeSpan) {
    self.machines = machines
    self.durationMs = durationMs
  }

  /// A request for the time right after a lease.
  public init(extending lease: TradeID, durationMs: TimeSpan) {
    extends = lease.hex
    self.durationMs = durationMs
  }
}

/// One kind of machine that a renter accepts.
public struct MachineRequest: Codable, Hashable, Sendable {
  /// The ids of the acceptable classes.
  public var gpuClasses: [String]
  /// The number of GPUs.
  public var gpus: Int64
  /// The most that all of its GPUs may cost an hour, in micro-units.
  public var hourlyMicros: Int64?
  /// The container image. Omit it to use the provider's default.
  public var image: String?
  /// The template that the image is from. Machines whose driver is too old for it are left out.
  public var template: StockImage?
  /// What the machine must be known to have.
  public var required: MachineDemand?
  /// What it should have. A machine that does not state these figures is a last resort.
  public var preferred: MachineDemand?
  /// How much data will be sent to it. It affects only the ranking.
  public var dataBytes: Int64?
  /// A higher rank is taken only when no machine of a lower one is for sale. The default is 0.
  public var rank: Int?
  /// `true` also accepts interruptible hours.
  @OmittedIfFalse public var interruptible: Bool = false
  /// What the images need. It is not sent: the node plans with its own table.
  package var software = SoftwareTable()
  /// What its workspace brings. It is not sent either.
  package var resumption: Resumption = Resumption()
  /// By class, the highest price per GPU-hour unless the renter names one. A class that is missing cannot be bought
  /// then. The node fills this in too.
  package var defaultLimitMicros: [String: Int64]?

  private enum CodingKeys: String, CodingKey {
    case gpuClasses, gpus, hourlyMicros, image, template, required, preferred, dataBytes, rank, interruptible
  }

  /// Any machine with these GPUs.
  public init(gpuClasses: [String], gpus: Int64) {
    self.gpuClasses = gpuClasses
    self.gpus = gpus
  }
}
