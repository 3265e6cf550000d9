import Market
import WorkerProtocol

/// A GPU of this machine, with what the worker's decisions depend on.
package struct ObservedGPU: Hashable, Sendable {
  package var document: LeasedGPUDocument
  /// Whether the owner rents it out and a container can get it.
  package var isForRent = true
  /// How a program was using it when it was observed; nil if none was.
  package var use: String?
  package var drivesDisplay = false
  /// Equal for GPUs that NVLink joins; nil without NVLink.
  package var linkGroup: String?
  /// The NUMA node that it is attached to.
  package var memoryNode: Int?

  package init(document: LeasedGPUDocument, isForRent: Bool = true, use: String? = nil, linkGroup: String? = nil) {
    self.document = document
    self.isForRent = isForRent
    self.use = use
    self.linkGroup = linkGroup
  }

  package var id: String { document.id }
}

/// The result of asking the drivers once.
package struct GPUObservation: Hashable, Sendable {
  package var gpus: [ObservedGPU]
  package var driver: String?
  /// When the worker began to ask. A lease that ended later may still show in ``ObservedGPU/use``.
  var startedMs: Timestamp

  package init(gpus: [ObservedGPU], driver: String?, startedMs: Timestamp) {
    self.gpus = gpus
    self.driver = driver
    self.startedMs = startedMs
  }
}
