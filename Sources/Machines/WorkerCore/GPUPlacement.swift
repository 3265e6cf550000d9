/// Chooses which of the free GPUs a lease gets.
enum GPUPlacement {
  /// Prefers GPUs that drive no display, then GPUs that NVLink joins, then GPUs of one NUMA node. Of several groups
  /// with room it takes the smallest, which keeps the larger ones whole for later leases.
  ///
  /// - Precondition: `free` has at least `count` GPUs.
  static func choose(_ count: Int, from free: [ObservedGPU]) -> [ObservedGPU] {
    let withoutDisplay = free.filter { !$0.drivesDisplay }
    var candidates = withoutDisplay.count >= count ? withoutDisplay : free
    candidates = narrow(candidates, toFit: count) { $0.linkGroup ?? $0.id }
    candidates = narrow(candidates, toFit: count) { $0.memoryNode }
    // If no group is large enough, whole groups still give the most links.
    let linked = groups(of: candidates) { $0.linkGroup ?? $0.id }
    let largestFirst = linked.sorted { $0.count > $1.count }
    return Array(largestFirst.joined().prefix(count))
  }

  /// The smallest group with `count` GPUs, or all GPUs if there is none.
  private static func narrow(
    _ gpus: [ObservedGPU], toFit count: Int, by key: (ObservedGPU) -> some Equatable
  ) -> [ObservedGPU] {
    let fitting = groups(of: gpus, by: key).filter { $0.count >= count }
    return fitting.min { $0.count < $1.count } ?? gpus
  }

  /// Groups in the order of their first GPUs.
  private static func groups(of gpus: [ObservedGPU], by key: (ObservedGPU) -> some Equatable) -> [[ObservedGPU]] {
    var groups: [[ObservedGPU]] = []
    for gpu in gpus {
      if let index = groups.firstIndex(where: { key($0[0]) == key(gpu) }) {
        groups[index].append(gpu)
      } else {
        groups.append([gpu])
      }
    }
    return groups
  }
}
