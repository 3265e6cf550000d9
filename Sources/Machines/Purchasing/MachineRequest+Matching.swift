import Market
import NodeAPI
import WorkerProtocol

/// Which machines are large enough for a request.
extension MachineRequest {
  private var strictDemand: MachineDemand { required ?? MachineDemand() }
  private var sizes: MachineDemand { preferred ?? MachineDemand() }

  /// What follows from the data and the image's name. A driver runs the programs of any CUDA with the same major version.
  private var impliedDemand: MachineDemand {
    var demand = MachineDemand()
    let bytes = (dataBytes ?? 0) + resumption.downloadBytes
    demand.diskMib = bytes >= Self.negligibleBytes ? MemoryText.mebibytes(bytes: bytes) : nil
    demand.cuda = image.flatMap(CUDAImage.cudaMajor).map { DriverVersion(numbers: [$0]) }
    return demand
  }

  /// Data that fits on any lease's disk.
  private static let negligibleBytes: Int64 = 100_000_000

  /// Everything that the request, its data and its image ask for.
  package var demand: MachineDemand {
    [sizes, impliedDemand, templateImage?.demand ?? MachineDemand()].reduce(strictDemand) { $0.combined(with: $1) }
  }

  /// Whether a lease with these figures will do. What is not required may be unknown.
  package func accepts(_ machine: MachineDocument) -> Bool {
    let demand = demand
    guard machine.fitsOneMachine else { return false }
    guard suitsProcessors(of: machine) else { return false }
    if demand.isMeasuredOnly { return demand.isMet(by: machine) }
    let isTooSmall = demand.figures.contains { demand.verdict(on: $0, of: machine) == .tooLow }
    return !isTooSmall && strictDemand.isMet(by: machine)
  }

  private func suitsProcessors(of machine: MachineDocument) -> Bool {
    architecture == nil || machine.architecture == nil || machine.architecture == architecture
  }

  /// The preferred sizes that a machine does not state.
  package func unknownSizes(of machine: MachineDocument) -> [MachineDemand.Figure] {
    sizes.figures.filter { sizes.verdict(on: $0, of: machine) == .unknown }
  }

  /// Whether an offer is of another node that answers, and sells this many GPUs of an acceptable class.
  package func hasGPUs(_ offer: OrderDocument) -> Bool {
    let sellsCount = offer.minimumGpus <= gpus && gpus <= offer.gpus
    return accepts(tierOf: offer) && !offer.own && !offer.stale && gpuClasses.contains(offer.gpuClasses[0])
      && sellsCount
  }

  func accepts(tierOf offer: OrderDocument) -> Bool { offer.tier == .firm || interruptible }

  /// Why offers with the right GPUs are too small.
  func shortfall(among offers: [OrderDocument]) -> String {
    if let architecture, !offers.contains(where: { suitsProcessors(of: $0.leasedMachine(gpus: gpus)) }) {
      return "no machine on offer is suitable: the image runs only on \(architecture.rawValue) processors"
    }
    let needs = ["\(gpus) GPU\(gpus == 1 ? "" : "s") in one machine"] + demand.phrases
    let best = demand.shortfall(among: offers.map { $0.leasedMachine(gpus: gpus) })
    return "no machine on offer is suitable: you need \(needs.joined(separator: ", ")), but \(best)"
  }
}
