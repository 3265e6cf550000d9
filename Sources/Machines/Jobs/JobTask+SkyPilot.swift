import NodeAPI

extension JobTask {
  /// Gives a task that names no image what it would find on SkyPilot's machines: their Python, and the CUDA toolkit.
  ///
  /// - Returns: a sentence for each change that the plan does not show otherwise.
  package mutating func provideAsSkyPilot(among classes: [NetworkDocument.GPUClassDocument]) -> [String] {
    guard resources.allSatisfy({ $0.image == nil }) else { return [] }
    let needs = TaskNeeds(self)
    let supported = Set(classes.filter(LeaseTemplate.cuda.supports).map(\.id))
    let getsToolkit = needs.cudaToolkit && resources.allSatisfy { !supported.isDisjoint(with: $0.gpuClasses) }
    // The toolkit's image has no Python.
    let lacksPython = getsToolkit && needs.python && !needs.conda
    if needs.pythonPackages || lacksPython { python = python ?? TaskTools.usualPython }
    guard getsToolkit else { return [] }

    for index in resources.indices {
      resources[index].image = LeaseTemplate.cuda.image
      resources[index].template = .cuda
      resources[index].gpuClasses.removeAll { !supported.contains($0) }
    }
    return ["The task seems to need the CUDA toolkit, so it gets an image that has it. Use --image for another one."]
  }
}
