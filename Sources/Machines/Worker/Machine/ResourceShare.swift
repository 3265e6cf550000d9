/// The machine's processors, memory and processes.
struct MachineResources: Equatable {
  /// A logical processor.
  struct CPU: Equatable {
    var number: Int
    var memoryNode: Int
    /// The lowest number among the threads of its core.
    var core: Int
  }

  var cpus: [CPU]
  /// Whether the kernel can confine a container to some processors.
  var canPinCPUs = true
  var memoryBytes: Int64
  var processes: Int64

  /// The threads of a core stay together, and the host keeps the first cores.
  func cpusForRent(_ settings: WorkerSettings) -> [CPU] {
    let ordered = cpus.sorted { ($0.memoryNode, $0.core, $0.number) < ($1.memoryNode, $1.core, $1.number) }
    return Array(ordered.dropFirst(min(settings.keptCPUs, ordered.count - 1)))
  }

  /// In bytes; negative when the owner keeps more than there is.
  func memoryForRent(_ settings: WorkerSettings) -> Int64 {
    memoryBytes - (settings.keptMemoryGB.map { $0 << 30 } ?? max(memoryBytes / 16, 256 << 20))
  }
}

/// What a lease may take of the machine.
struct ResourceShare: Equatable {
  /// The processors that it runs on; nil for any. Libraries size their thread pools by these, not by ``milliCPUs``.
  var cpus: [Int]?
  /// Processor time, in thousandths of a processor.
  var milliCPUs: Int64
  var memoryBytes: Int64
  var processes: Int64

  /// What is enough to copy files out.
  static let forFetching = ResourceShare(milliCPUs: 1000, memoryBytes: 256 << 20, processes: 256)
}

extension ResourceShare {
  /// The share of a lease: the same part of everything that it has of the GPUs for rent.
  ///
  /// - Parameters:
  ///   - gpus: the lease's GPUs, as indexes into `memoryNodes`.
  ///   - memoryNodes: the NUMA node of each GPU for rent.
  init(gpus: [Int], memoryNodes: [Int?], of machine: MachineResources, settings: WorkerSettings) {
    precondition(!gpus.isEmpty && gpus.allSatisfy(memoryNodes.indices.contains))
    let part = Int64(gpus.count)
    let whole = Int64(memoryNodes.count)
    let forRent = machine.cpusForRent(settings)
    let slices = Self.slices(of: forRent, for: memoryNodes)
    cpus = machine.canPinCPUs ? Set(gpus.flatMap { slices[$0] }).sorted() : nil
    milliCPUs = max(Int64(forRent.count) * 1000 * part / whole, 500)

    memoryBytes = max(machine.memoryForRent(settings) * part / whole, 64 << 20)
    // The host keeps a quarter of the process ids. A lease has at most one for each MiB, so that a fork bomb meets this
    // limit before it uses up the memory.
    processes = max(min(machine.processes * 3 / 4 * part / whole, memoryBytes >> 20), 256)
  }

  /// Gives each GPU as many processors as the others, from its own NUMA node as far as they last.
  private static func slices(of cpus: [MachineResources.CPU], for memoryNodes: [Int?]) -> [[Int]] {
    let count = memoryNodes.count
    guard cpus.count >= count else { return memoryNodes.indices.map { [cpus[$0 % cpus.count].number] } }
    let sizes = memoryNodes.indices.map { cpus.count / count + ($0 < cpus.count % count ? 1 : 0) }
    var remaining = cpus
    var slices = [[Int]](repeating: [], count: count)
    for isLocalOnly in [true, false] {
      for (gpu, node) in memoryNodes.enumerated() {
        let candidates = remaining.filter { !isLocalOnly || $0.memoryNode == node }
        let taken = candidates.prefix(sizes[gpu] - slices[gpu].count).map(\.number)
        slices[gpu] += taken
        remaining.removeAll { taken.contains($0.number) }
      }
    }
    return slices
  }
}

/// Lists of processors as the kernel writes them, such as `0-3,8`.
enum CPUList {
  static func numbers(in text: String) -> [Int] {
    text.split(separator: ",").flatMap { range -> [Int] in
      let ends = range.split(separator: "-").compactMap { Int($0) }
      guard let first = ends.first, let last = ends.last, first <= last else { return [] }
      return Array(first...last)
    }
  }

  /// - Parameter numbers: ascending.
  static func text(of numbers: [Int]) -> String {
    var ranges: [ClosedRange<Int>] = []
    for number in numbers {
      if let last = ranges.last, last.upperBound + 1 == number {
        ranges[ranges.count - 1] = last.lowerBound...number
      } else {
        ranges.append(number...number)
      }
    }
    return ranges.map { $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)" }.joined(
      separator: ",")
  }
}
