import Market

/// What one machine can sell.
public struct MachineStock: Hashable, Sendable {
  /// The GPUs of each class that can be sold; nil unless a worker has reported them.
  public var gpus: [GPUClassIndex: Int64]?
  /// Whether and when the machine can sell.
  public var availability: MachineAvailability

  /// A stock. The default restricts nothing.
  public init(gpus: [GPUClassIndex: Int64]? = nil, availability: MachineAvailability = MachineAvailability()) {
    self.gpus = gpus
    self.availability = availability
  }

  /// The stock of a machine that the cluster does not have.
  static var missing: MachineStock {
    var stock = MachineStock(gpus: [:])
    stock.availability.state = .down(reason: "no machine of the cluster can sell these GPUs; `standing` lists them.")
    return stock
  }

  /// How many GPUs of a class can be sold; nil when no worker says so.
  func gpus(of gpuClass: GPUClassIndex) -> Int64? { gpus.map { $0[gpuClass] ?? 0 } }
}
