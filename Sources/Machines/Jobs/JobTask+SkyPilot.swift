import NodeAPI
import WorkerProtocol

extension JobTask {
  /// Gives a task that names no image what it would find on SkyPilot's machines: their Python, and the CUDA toolkit.
  ///
  /// - Parameter requirements: the text of its `requirements.txt`.
  /// - Returns: a sentence for each change that the plan does not show otherwise.
  package mutating func provideAsSkyPilot(
    among classes: [NetworkDocument.GPUClassDocument], software: SoftwareTable, requirements: String
  ) -> [String] {
    guard resources.allSatisfy({ $0.image == nil }) else { return [] }
    let needs = TaskNeeds(self)
    let wantsNewest = software.torchBuilds.first.map { needs.asks(for: $0, requirements: requirements) } ?? false
    let toolkit = wantsNewest ? software.newestCuda : software.cuda
    let supported = Set(classes.filter(toolkit.supports).map(\.id))
    let getsToolkit = needs.cudaToolkit && resources.allSatisfy { !supported.isDisjoint(with: $0.gpuClasses) }
    // The toolkit's image has no Python.
    let lacksPython = getsToolkit && needs.python && !needs.conda
    if needs.pythonPackages || lacksPython { python = python ?? TaskTools.usualPython }
    guard getsToolkit else { return [] }

    for index in resources.indices {
      resources[index].image = toolkit.name
      resources[index].template = .cuda
      resources[index].gpuClasses.removeAll { !supported.contains($0) }
    }
    return ["The task seems to need the CUDA toolkit, so it gets an image that has it. Use --image for another one."]
  }
}
