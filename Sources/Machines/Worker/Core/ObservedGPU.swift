import WorkerProtocol

/// A GPU of this machine, with what the worker's decisions depend on.
struct ObservedGPU: Hashable, Sendable {
  var document: LeasedGPUDocument
  /// Whether the owner rents it out and a container can get it.
  var isForRent = true
  /// How a program was using it when it was observed; nil if none was.
  var use: String?
  var drivesDisplay = false
  /// Equal for GPUs that NVLink joins; nil without NVLink.
  var linkGroup: String?
  /// The NUMA node that it is attached to.
  var memoryNode: Int?

  var id: String { document.id }
}

/// The result of asking the drivers once.
struct GPUObservation: Hashable, Sendable {
  var gpus: [ObservedGPU]
  var driver: String?
  /// When the worker began to ask. A lease that ended later may still show in ``ObservedGPU/use``.
  var startedMs: Int64
}
