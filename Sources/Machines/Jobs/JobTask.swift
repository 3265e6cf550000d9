import Market
import NodeAPI
import Purchasing
import WorkerProtocol

/// What a renter wants to have done.
package struct JobTask: Codable, Hashable, Sendable {
  /// One kind of machine that will do.
  package struct Resources: Codable, Hashable, Sendable {
    package var gpuClasses: [String] = []
    package var gpus: Int64 = 1
    /// Nil for the provider's own.
    package var image: String?
    /// The template that the image is from. Offers that state a driver too old for it are left out.
    package var template: StockImage?
    /// What the options of `launch` require. A machine must be known to have it.
    package var required: MachineDemand?
    /// Where jobs of earlier versions have stored their required driver.
    package var minimumDriver: DriverVersion?
    /// The sizes in the task's file. A machine that does not state them is taken as a last resort, so that such a file
    /// still runs where no provider has a profile.
    package var millicores: Int64?
    package var memoryBytes: Int64?
    package var diskBytes: Int64 = 0
    /// The most that all its GPUs may cost an hour.
    package var hourlyMicros: Int64?
    /// Ports of the machine that are reached under the same numbers on this one.
    package var ports: [Int] = []
    /// Ports of the machine that are reached under other numbers.
    package var mappedPorts: [PortForward]?
    /// What has to fit on the disk: the files and buckets that are sent.
    package var dataBytes: Int64?
    /// How long the machine is kept after the task, as far as it is paid for.
    package var idleMs: TimeSpan = 0
    /// A higher rank is taken only when no machine of a lower one is for sale.
    package var rank = 0
    /// True if interruptible hours will do too; nil otherwise.
    @OmittedIfFalse package var interruptible: Bool = false

    package init() {}

    package var forwards: [PortForward] { ports.map { PortForward(local: $0, remote: $0) } + (mappedPorts ?? []) }
  }

  /// A port on this machine that leads to one on the rented machine.
  package struct PortForward: Codable, Hashable, Sendable {
    package let local: Int
    package let remote: Int

    package init(local: Int, remote: Int) {
      self.local = local
      self.remote = remote
    }
  }

  /// A local file or folder, and where it is on the machine.
  package struct Mount: Codable, Hashable, Sendable {
    package var source: String
    package let target: String

    package init(source: String, target: String) {
      self.source = source
      self.target = target
    }

    /// A destination as a task's file writes it, in the form of ``target``.
    package static func target(from destination: String) -> String {
      let isPlaced = destination == JobTask.workdir || destination.hasPrefix("/") || destination.hasPrefix("~")
      return isPlaced ? destination.replacing(/^~/, with: ".") : "\(JobTask.workdir)/\(destination)"
    }

    /// The absolute path on a machine. A target that begins with a dot is below `home`; other relative ones, and the
    /// working directory by either name, are below `/workspace`.
    package func path(home: String) -> String {
      guard !target.hasPrefix("/") else { return target }
      let parts = target.split(separator: "/").filter { $0 != "." }
      let isInHome = target.hasPrefix(".") && parts.first != JobTask.workdir[...]
      let path = ([isInHome ? home : "/workspace"] + parts.map(String.init)).joined(separator: "/")
      return target.hasSuffix("/") ? path + "/" : path
    }
  }

  /// How many machines a task can have.
  package static let machineCounts = 1...Int(OrderRequest.maximumMachines)
  /// The name of the working directory, in `/workspace` and in the home of the machine's user.
  package static let workdir = "sky_workdir"

  private static let usualGraceMs: TimeSpan = 60_000

  package var name = ""
  package var resources = [Resources()]
  /// How many machines it runs on at once; nil for one, as in the files of earlier versions.
  package var nodes: Int?
  package var mounts: [Mount] = []
  /// Nil for none, as in the files of earlier versions.
  package var buckets: [Bucket]?
  package var setup = ""
  package var run = ""
  /// What is fetched, as paths below the working directory.
  package var outputs = ["outputs"]
  /// True if what else `run` writes in the working directory is fetched too, as far as it fits; nil otherwise.
  @OmittedIfFalse package var fetchesNewFiles: Bool = false
  /// The region in or near which the machine should be.
  package var near: String?
  /// How long the work is expected to take.
  package var workMs: TimeSpan = 3_600_000
  package var stepMs = Placement.usualStepMs
  /// After how long a machine that does not answer is given up.
  package var patienceMs: TimeSpan = 120_000
  /// How much work is bought ahead, so that it continues while the renter's node is off. Nil if the job needs its node.
  package var unattendedMs: TimeSpan?
  /// True if the renter has said nothing about its length; nil otherwise.
  @OmittedIfFalse package var isLengthAssumed: Bool = false
  /// The time between SIGTERM and SIGKILL; nil for the default.
  package var statedGraceMs: TimeSpan?
  /// The version of Python that it gets; nil for the image's own.
  package var python: String?
  /// True if its machines may be bought while the node is catching up with the market; nil otherwise.
  @OmittedIfFalse package var partialMarket: Bool = false
  /// The width of the terminal from which it was launched; nil without one.
  package var terminalColumns: Int?

  package init() {}

  package var acceptsInterruptions: Bool { resources.contains { $0.interruptible } }

  /// How many machines it runs on at once.
  package var machineCount: Int { nodes ?? 1 }

  /// The longest grace period. It has to begin after the next step is due.
  package var longestGraceMs: TimeSpan { min(stepMs, workMs) / 6 }

  /// The time between SIGTERM and SIGKILL.
  package var graceMs: TimeSpan { statedGraceMs ?? min(Self.usualGraceMs, longestGraceMs) / 1000 * 1000 }

  /// The same at an interruption. The rest of the notice is for passing it on, and for recording the task's end.
  package func graceMs(inNotice noticeMs: TimeSpan) -> TimeSpan {
    min(statedGraceMs ?? .max, noticeMs * 5 / 6 / 1000 * 1000)
  }

  /// The local folder that becomes the working directory.
  package var workdirSource: String? { mounts.first { $0.target == Self.workdir }?.source }
}
