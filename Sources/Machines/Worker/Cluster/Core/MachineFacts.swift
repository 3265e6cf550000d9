import Market
import WorkerProtocol

/// What the cluster says about one of its machines.
struct MachineFacts: Equatable, Sendable {
  /// The taints that the pods of leases tolerate.
  static let toleratedTaints = GPUResource.allCases.map(\.rawValue) + [ClusterLabel.forSale]

  /// The name of its node in Kubernetes.
  var nodeName: String
  var isReady = true
  var isLabelled = true
  /// Why the scheduler puts no new lease there; nil if it does.
  var closure: String?
  var resource = GPUResource.nvidia
  /// Its GPUs, and those of them that the device plug-in finds healthy.
  var installedGPUs = 0
  var healthyGPUs = 0
  var gpuName: String?
  var gpuMemoryMiB: Int64?
  /// Whether the device plug-in offers parts of GPUs as if they were whole ones.
  var sharesGPUs = false
  var hasStandIns = false
  var milliCPUs: Int64 = 0
  var memoryBytes: Int64 = 0
  var scratchBytes: Int64 = 0
  var driver: String?
  var cuda: String?
  var architecture: ProcessorArchitecture?
  /// Whether one of its runtimes says that it can give pods user namespaces.
  var offersUserNamespaces: Bool = false
  var addresses: [String] = []
  /// Where its kubelet listens, which no lease may reach.
  var kubelet: Endpoint?
  /// Whether its network lets every pod reach the machine's node ports, whatever the policy. k3s's kube-router does.
  var exposesNodePorts = false
  /// Changes when the machine restarts or its software is replaced.
  var fingerprint = ""

  struct Endpoint: Equatable, Sendable {
    var address: String
    var port: Int
  }

  init(nodeName: String) { self.nodeName = nodeName }

  init(_ object: MachineObject) {
    nodeName = object.metadata.name
    let labels = object.metadata.labels ?? [:]
    let status = object.status
    isReady = status?.conditions?.contains { $0.type == "Ready" && $0.status == "True" } ?? false
    isLabelled = labels[ClusterLabel.forSale] == "true"
    hasStandIns = labels[ClusterLabel.standIn] == "true"
    closure = Self.closure(of: object, isLabelled: isLabelled)

    resource = GPUResource.allCases.first { status?.capacity?[$0.rawValue] ?? "0" != "0" } ?? .nvidia
    healthyGPUs = Self.count(status?.allocatable?[resource.rawValue])
    installedGPUs = max(healthyGPUs, Self.count(status?.capacity?[resource.rawValue]))
    readGPULabels(labels)
    readGKELabels(labels)

    milliCPUs = Quantity.value(of: status?.allocatable?["cpu"], scale: 1000) ?? 0
    memoryBytes = Quantity.value(of: status?.allocatable?["memory"]) ?? 0
    scratchBytes = Quantity.value(of: status?.allocatable?["ephemeral-storage"]) ?? 0
    let ipAddresses = (status?.addresses ?? []).filter { $0.type.hasSuffix("IP") }
    addresses = ipAddresses.map(\.address)
    if let address = addresses.first, let port = status?.daemonEndpoints?["kubeletEndpoint"]?["Port"] {
      kubelet = Endpoint(address: address, port: port)
    }
    let system = status?.nodeInfo
    architecture = system?.architecture.map { ProcessorArchitecture(rawValue: $0) ?? .other }
    offersUserNamespaces = status?.runtimeHandlers?.contains { $0.features?["userNamespaces"] == true } ?? false
    exposesNodePorts = system?.kubeletVersion?.contains("k3s") == true
    let versions = [system?.bootID, system?.kubeletVersion, system?.containerRuntimeVersion, driver, gpuName]
    fingerprint = Fingerprint.of(versions.map { $0 ?? "" })
  }

  private static func count(_ gpus: String?) -> Int { Int(min(Quantity.value(of: gpus) ?? 0, WorkerLease.mostGPUs)) }

  private static func closure(of object: MachineObject, isLabelled: Bool) -> String? {
    guard isLabelled else { return "it is not labelled \(ClusterLabel.forSale)=true" }
    guard object.spec?.unschedulable != true else { return "it is cordoned" }
    let taint = object.spec?.taints?.first { $0.effect != "PreferNoSchedule" && !toleratedTaints.contains($0.key) }
    return taint.map { "it has the taint \($0.key)" }
  }

  /// Reads the labels of NVIDIA's GPU Feature Discovery and of AMD's node labeller.
  private mutating func readGPULabels(_ labels: [String: String]) {
    let prefix = resource.rawValue + "."
    switch resource {
    case .nvidia:
      gpuName = labels[prefix + "product"]?.replacing("-", with: " ")
      gpuMemoryMiB = labels[prefix + "memory"].flatMap { Int64($0) }
      driver = labels["nvidia.com/cuda.driver-version.full"]
      cuda = labels["nvidia.com/cuda.runtime-version.full"]
      let isPartitioned = labels[prefix + "product"]?.contains("-MIG-") ?? false
      sharesGPUs = isPartitioned || labels[prefix + "replicas"].flatMap { Int($0) } ?? 1 > 1
    case .amd:
      gpuName = labels[prefix + "product-name"]?.replacing("_", with: " ")
      // The labeller writes `192G` and means GiB.
      gpuMemoryMiB = labels[prefix + "vram"].flatMap { Int64($0.dropLast()) }.map { min($0, 1 << 20) << 10 }
    }
  }

  /// GKE installs a device plug-in of its own, without GPU Feature Discovery.
  private mutating func readGKELabels(_ labels: [String: String]) {
    if GKE.sharingLabels.contains(where: { labels[$0] != nil }) { sharesGPUs = true }
    guard gpuName == nil, let accelerator = labels[GKE.acceleratorLabel].flatMap({ GKE.accelerators[$0] }) else {
      return
    }
    gpuName = accelerator.name
    gpuMemoryMiB = accelerator.memoryMiB
  }

  /// The name under which the node knows it: that of Kubernetes, unless that is too long for a GPU's id.
  static func name(ofNode nodeName: String) -> MachineName {
    guard nodeName.utf8.count > MachineName.maximumBytes else { return MachineName(nodeName) }
    let suffix = "-" + Fingerprint.of([nodeName]).suffix(8)
    return MachineName(nodeName.prefix(MachineName.maximumBytes - suffix.count) + suffix)
  }

  /// Whether a new pod can start there.
  var takesLeases: Bool { isReady && closure == nil }

  /// Its GPUs. The device plug-in decides which board a pod gets, so the ids only count them.
  var gpus: [LeasedGPUDocument] {
    let name = Self.name(ofNode: nodeName)
    return (0..<installedGPUs).map {
      LeasedGPUDocument(id: name.gpuID($0), name: gpuName ?? "unknown", memoryMib: gpuMemoryMiB ?? 0)
    }
  }

  /// Nil unless the machine's labels state NVIDIA's driver.
  func driverFit(_ settings: ClusterSettings) -> DriverFit? {
    guard let gpuName, let driver = driver.flatMap({ DriverVersion($0) }),
      let cuda = cuda.flatMap({ DriverVersion($0) })
    else { return nil }
    return DriverFit(driver: driver, cuda: cuda, gpu: gpuName, software: settings.software)
  }

  /// What a lease gets for each of its GPUs.
  func share(_ settings: ClusterSettings) -> ResourcesDocument {
    let count = Int64(max(1, installedGPUs))
    let keptMilliCPUs = settings.keptCPUs.map { Int64($0) * 1000 } ?? milliCPUs / 16
    let keptBytes = settings.keptMemoryGB.map { $0 << 30 } ?? memoryBytes / 16
    // Rounded down, so that machines of one type agree and the profile does not change with each of them.
    let memoryStep: Int64 = 256 << 20
    return ResourcesDocument(
      milliCpus: max(0, milliCPUs - keptMilliCPUs) / count / 50 * 50,
      memoryBytes: max(0, memoryBytes - keptBytes) / count / memoryStep * memoryStep,
      diskBytes: settings.diskGB * DiskBudget.gigabyte, driver: driver, cuda: cuda)
  }

  /// How many of its GPUs cannot be leased because other pods have them, or the processors or memory that go with them.
  func gpus(takenBy others: Reservation, _ settings: ClusterSettings) -> Int {
    let share = share(settings)
    let byProcessors = (milliCPUs - others.milliCPUs) / max(1, share.milliCpus ?? 0)
    let byMemory = (memoryBytes - others.memoryBytes) / max(1, share.memoryBytes ?? 0)
    let leasable = min(Int64(healthyGPUs - others.gpus), byProcessors, byMemory)
    return healthyGPUs - Int(max(0, leasable))
  }

  /// What keeps it from selling that can be seen without starting a pod.
  func prerequisites(_ settings: ClusterSettings) -> [CheckFinding] {
    guard installedGPUs > 0 else {
      let fix = "install the device plug-in of NVIDIA or AMD in the cluster"
      return [CheckFinding("GPUs", .failed, "the machine does not offer any GPU to pods", fix: fix)]
    }
    guard let gpuName, gpuMemoryMiB != nil else {
      let fix = "install NVIDIA's GPU Feature Discovery or AMD's node labeller"
      return [CheckFinding("GPUs", .failed, "the machine has no label that identifies its GPUs", fix: fix)]
    }
    guard !sharesGPUs else {
      let detail = "the device plug-in shares or partitions the GPUs, but only whole GPUs can be rented out"
      return [CheckFinding("GPUs", .failed, detail, fix: "turn off time slicing, MPS and MIG on this machine")]
    }
    let share = share(settings)
    guard share.milliCpus != 0, share.memoryBytes != 0 else {
      let fix = "lower --keep-cpus or --keep-memory"
      return [CheckFinding("share", .failed, "no CPU or memory is left for leases", fix: fix)]
    }
    return [CheckFinding("GPUs", .ok, "\(installedGPUs) x \(gpuName)")]
  }
}
