import Foundation
import Market
import WorkerProtocol

/// What the provider has chosen for the worker of a Kubernetes cluster.
public struct ClusterSettings: Sendable {
  /// The namespace of the leases, unless the owner names another.
  public static let defaultNamespace = "p2pnode-leases"
  /// The disk of a lease for each GPU in GB, unless the owner says otherwise.
  public static let defaultDiskGB: Int64 = 50

  /// The path of the Unix socket on which the node reaches the worker.
  public var socket: String
  /// The group whose members may use the socket; nil for the worker's user alone.
  public var group: String?
  /// The folder with the worker's records.
  public var storage: String
  /// The kubeconfig; nil for kubectl's own choice, which inside a cluster is the pod's service account.
  public var kubeconfig: String?
  /// The namespace in which leases run. It must have no other worker.
  public var namespace = defaultNamespace
  /// The project's own image, from which each pod gets its ssh server.
  public var toolsImage: String
  /// The owner's images. The first one is for renters who name none.
  public var images = [SoftwareTable().defaultImage]
  /// The runtime class of the pods; nil for the cluster's default.
  public var runtimeClass: String?
  /// The storage class of `/workspace`; nil for the cluster's default.
  public var storageClass: String?
  /// The priority class of leases; nil for the cluster's default.
  public var priorityClass: String?
  /// Whether leases reach the internet.
  public var hasInternet = true
  /// Whether leases may send mail.
  public var allowsMail: Bool = false
  /// Whether leases may reach the public address of the owner's router.
  public var allowsRouter: Bool = false
  /// The versions that suit each driver.
  public var software: SoftwareTable = SoftwareTable()
  /// The DNS servers of leases. The cluster's own would tell renters about its services.
  public var nameServers = NameServers.fallback
  /// The disk of a lease for each GPU in GB.
  public var diskGB = defaultDiskGB
  /// The logical processors of each machine that no lease gets; nil for a sixteenth.
  public var keptCPUs: Int?
  /// The memory of each machine that no lease gets in GiB; nil for a sixteenth.
  public var keptMemoryGB: Int64?
  /// Whether machines sell although leases can reach each other or the cluster.
  public var acceptsUnsafeNetwork = false
  /// Whether machines sell although a lease can reach the machine that it runs on.
  public var acceptsHostAccess = false
  /// The image that runs on each GPU that nobody rents.
  public var idleImage: String?
  /// Its arguments, as a shell would split them.
  public var idleArguments: String?
  /// The machines that do idle work; empty for all.
  public var idleMachines: [String] = []
  /// The role of the pods that run leases and trials.
  var role = PodRole.lease

  /// Settings with the default values.
  public init(socket: String, storage: String, toolsImage: String) {
    self.socket = socket
    self.storage = URL(fileURLWithPath: storage).standardizedFileURL.path
    self.toolsImage = toolsImage
  }

  /// What the profile may claim. A cluster with an unsafe network may not enforce its guards.
  var limits: LeaseLimits? {
    var limits = LeaseLimits()
    limits.internet = hasInternet ? .open : .closed
    limits.blocksMail = hasInternet && !allowsMail && !acceptsUnsafeNetwork
    return limits == LeaseLimits() ? nil : limits
  }
}

/// The labels and annotations that the worker reads and writes.
enum ClusterLabel {
  /// On a machine, with the value `true`: its GPUs are for sale. As a taint it keeps the owner's own pods away.
  static let forSale = "p2pnode/for-sale"
  /// On a machine of a test network, with the value `true`: its GPUs do not exist.
  static let standIn = "p2pnode/stand-in"
  /// On all that the worker makes: a ``PodRole``.
  static let role = "p2pnode/role"
  /// On the pods and the network policy of a group of leases.
  static let group = "p2pnode/group"
  /// Annotations of a lease's pod: what it was made for, who may come in, and the number of this start.
  static let setup = "p2pnode/setup"
  static let keys = "p2pnode/keys"
  static let start = "p2pnode/start"
  /// On a pod that has another image than its renter has asked for.
  static let notice = "p2pnode/notice"
}

/// Whose code a pod runs.
enum PodRole: String {
  /// A renter's, or a trial's in its place.
  case lease
  /// The trial of a `--check` with settings of its own. It has a network policy of its own, which leaves the leases' alone.
  case check
  /// The owner's.
  case idle
}
