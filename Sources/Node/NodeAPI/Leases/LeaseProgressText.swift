import Market

extension DownloadDocument {
  /// For example `downloading debian:12: 1.2 GB in 2m, 10.0 MB/s`.
  public var text: String {
    let rate = receivedBytes / max(1, elapsedMs.seconds)
    let elapsed = DurationText.brief(max(1000, elapsedMs))
    let progress = "downloading \(image): \(byteCount(receivedBytes)) in \(elapsed), \(byteCount(rate))/s"
    return isOverdue ? "\(progress); the download has stalled or is taking too long" : progress
  }
}

extension LeaseDocument {
  /// The container's memory limit, such as `64.0 GB`; nil when it is not known.
  package var memoryLimitText: String? { memoryLimitBytes.map(byteCount) }

  /// For example `disk 1.2 GB of 6.0 GB, RAM 3.4 GB of 64.0 GB`; nil when nothing is measured.
  package func describeUse() -> String? {
    let gpuBytes = devices.isEmpty ? nil : devices.map { min($0.memoryMib, 1 << 24) }.reduce(0, +) << 20
    let figures = [
      ("disk", use?.usedDiskBytes, use?.diskBytes), ("RAM", use?.usedMemoryBytes, memoryLimitBytes),
      ("GPU memory", use?.usedGpuMemoryBytes, gpuBytes),
    ]
    let parts = figures.compactMap { name, used, total in
      used.map { "\(name) \(byteCount($0))" + (total.map { " of \(byteCount($0))" } ?? "") }
    }
    return parts.isEmpty ? nil : parts.joined(separator: ", ")
  }

  /// Explains that programs were killed for lack of memory, and what to do; nil when none was.
  public var outOfMemoryText: String? {
    guard let kills = outOfMemoryKills else { return nil }
    let programs = kills == 1 ? "1 program was" : "\(kills) programs were"
    let limit = memoryLimitText.map { "its \($0) of " } ?? ""
    return "\(programs) killed because the lease ran out of \(limit)RAM. Use less, for example with fewer data loader "
      + "workers, or rent more GPUs: each GPU comes with more RAM."
  }
}

/// A size in decimal units, rounded down to a tenth.
package func byteCount(_ bytes: Int64) -> String {
  let units: [(name: String, bytes: Int64)] = [("GB", 1_000_000_000), ("MB", 1_000_000), ("kB", 1000)]
  guard let unit = units.first(where: { bytes >= $0.bytes }) else { return "\(bytes) B" }
  let tenths = bytes / (unit.bytes / 10)
  return "\(tenths / 10).\(tenths % 10) \(unit.name)"
}
