import NodeAPI

/// Which machines are large enough for a task.
extension JobTask.Resources {
  /// What a machine must be known to have.
  private var strictDemand: MachineDemand {
    var demand = required ?? MachineDemand()
    demand.driver = demand.driver ?? minimumDriver
    return demand
  }

  /// The sizes in the task's file.
  private var sizes: MachineDemand {
    var demand = MachineDemand()
    demand.millicores = millicores
    demand.memoryMib = memoryBytes.map(MemoryText.mebibytes)
    demand.diskMib = diskBytes > 0 ? MemoryText.mebibytes(bytes: diskBytes) : nil
    return demand
  }

  /// What follows from the data and the image's name. A driver runs the programs of any CUDA with the same major version.
  private var impliedDemand: MachineDemand {
    var demand = MachineDemand()
    demand.diskMib = dataBytes.flatMap { $0 >= Self.negligibleBytes ? MemoryText.mebibytes(bytes: $0) : nil }
    let major = image?.firstMatch(of: /(?:cuda[:-]?|[:-]cu)(1[0-9])\.?[0-9]/)?.1
    demand.cuda = major.flatMap { DriverVersion("\($0).0") }
    return demand
  }

  /// Data that fits on any lease's disk.
  private static let negligibleBytes: Int64 = 100_000_000

  /// Everything that the options, the task's file, its data and its image ask for.
  package var demand: MachineDemand {
    [sizes, impliedDemand, template?.demand ?? MachineDemand()].reduce(strictDemand) { $0.combined(with: $1) }
  }

  /// Whether a lease with these figures will do. What only the file or the template asks for may be unknown.
  package func accepts(_ machine: MachineDocument) -> Bool {
    let demand = demand
    guard machine.fitsOneMachine else { return false }
    if demand.isMeasuredOnly { return demand.isMet(by: machine) }
    let isTooSmall = demand.figures.contains { demand.verdict(on: $0, of: machine) == .tooLow }
    return !isTooSmall && strictDemand.isMet(by: machine)
  }

  /// The sizes in the task's file that a machine does not state.
  package func unknownSizes(of machine: MachineDocument) -> [MachineDemand.Figure] {
    sizes.figures.filter { sizes.verdict(on: $0, of: machine) == .unknown }
  }

  /// Whether an offer is of another node that answers, and has enough GPUs of an acceptable class.
  package func hasGPUs(_ offer: OrderDocument) -> Bool {
    !offer.own && !offer.stale && gpuClasses.contains(offer.gpuClasses[0]) && gpus <= offer.gpus
  }
}

extension JobTask {
  /// Why the machines on offer are too small; nil if one is large enough, or if none has the GPUs anyway.
  package func shortfall(among offers: [OrderDocument]) -> String? {
    var reasons: [String] = []
    for kind in resources {
      let machines = offers.filter(kind.hasGPUs).map { $0.leasedMachine(gpus: kind.gpus) }
      if machines.contains(where: kind.accepts) { return nil }
      guard !machines.isEmpty else { continue }
      let needs = ["\(kind.gpus) GPU\(kind.gpus == 1 ? "" : "s") in one machine"] + kind.demand.phrases
      reasons.append("the task needs \(needs.joined(separator: ", ")), but \(kind.demand.shortfall(among: machines))")
    }
    return reasons.first.map { "no machine on offer is suitable: \($0)" }
  }
}
