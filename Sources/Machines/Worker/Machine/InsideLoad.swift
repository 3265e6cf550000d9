import Files
import Foundation
import Hardware
import WorkerCore
import WorkerProtocol

/// What the programs in a container are doing, for a worker that cannot look from outside.
struct InsideLoad: Codable {
  /// One for each GPU, in the drivers' order.
  var samples: [GPUSample]
  var outOfMemoryKills: Int64
  /// Whether the renter has marked its work as done; nil from the tools of an earlier version.
  var isDone: Bool?
  var usedMemoryBytes: Int64?

  /// What this process sees now.
  static func read() async -> InsideLoad {
    let samples = await HardwareProbe.read().devices.map(GPUSample.init)
    let events = ["/sys/fs/cgroup/memory.events", "/sys/fs/cgroup/memory/memory.oom_control"]
    let kills = events.lazy.compactMap(WholeFile.kernelText).first?.firstMatch(of: /oom_kill ([0-9]+)/)
    return InsideLoad(
      samples: samples, outOfMemoryKills: kills.flatMap { Int64($0.1) } ?? 0,
      isDone: access("/workspace/\(WorkerStream.doneMarker)", F_OK) == 0,
      usedMemoryBytes: ContainerMemory(of: getpid())?.programBytes)
  }

  // A renter can influence what a program in its container writes, so the figures must not overflow any sum.

  /// A pod sees the disk of its whole machine, so that is left out.
  var use: ResourceUse {
    var use = ResourceUse()
    use.usedMemoryBytes = usedMemoryBytes
    use.add(gpus: boundedSamples)
    return use.bounded
  }

  var boundedKills: Int64 { min(max(outOfMemoryKills, 0), 1 << 32) }

  var boundedSamples: [GPUSample] {
    func bounded(_ figure: Int64?, by limit: Int64) -> Int64? { figure.map { min(max($0, 0), limit) } }
    return samples.map { sample in
      GPUSample(
        source: String(sample.source.filter { $0.isASCII && ($0.isLetter || $0 == "-") }.prefix(16)),
        loadPercent: bounded(sample.loadPercent, by: 100), watts: bounded(sample.watts, by: 5000),
        usedMiB: bounded(sample.usedMiB, by: 1 << 24))
    }
  }
}

extension GPUSample {
  init(_ device: GPUDevice) {
    self.init(
      source: device.source.rawValue, loadPercent: device.loadPercent, watts: device.drawWatts, usedMiB: device.usedMiB)
  }
}

extension ResourceUse {
  mutating func add(gpus: [GPUSample]) {
    let mebibytes = gpus.compactMap(\.usedMiB)
    usedGpuMemoryBytes = mebibytes.isEmpty ? nil : mebibytes.reduce(0, +) << 20
  }

  mutating func add(disk: DiskSpace?) {
    diskBytes = disk?.totalBytes
    usedDiskBytes = disk.map { $0.totalBytes - $0.freeBytes }
  }
}
