import GPUChecks
import Hardware

/// What the drivers say about a container's GPUs, without any program opening them.
struct InsideGPUs {
  let devices: [GPUDevice]

  /// AMD's programs are not in the container, so its GPUs are read from the kernel.
  static func read() async -> InsideGPUs {
    let amd = AMDRenderDevice.all()
    return amd.isEmpty ? InsideGPUs(devices: await HardwareProbe.read().devices) : InsideGPUs(amd: amd)
  }

  /// Whether a program is computing, or holds memory.
  var areInUse: Bool { devices.contains { GPUAccessFinder.use(of: $0) != nil } }

  /// Whether a second program would fail to open one of them.
  var areExclusive: Bool { devices.contains { $0.computeMode == .exclusive } }

  /// How much memory a trial may fill on a device of OpenCL. Those have no ids, so the fullest GPU of a model decides.
  func usableMb(ofModel name: String, openCLBytes: Int64) -> Int64 {
    let named = devices.filter { $0.name == name }
    let limits = (named.isEmpty ? devices : named).map { device in
      SpeedCalibration.usableMb(
        totalMb: Self.megabytes(mebibytes: device.memoryMiB), usedMb: Self.megabytes(mebibytes: device.usedMiB ?? 0),
        drivesDisplay: device.drivesDisplay)
    }
    return limits.reduce(
      SpeedCalibration.usableMb(totalMb: openCLBytes / 1_000_000, usedMb: 0, drivesDisplay: false), min)
  }

  private static func megabytes(mebibytes: Int64) -> Int64 { (mebibytes << 20) / 1_000_000 }
}

extension InsideGPUs {
  init(amd gpus: [AMDRenderDevice]) {
    devices = gpus.enumerated().map { index, gpu in
      var device = GPUDevice(source: .amdSMI, index: index, vendor: "AMD", name: gpu.id, memoryMiB: gpu.memoryMiB)
      device.usedMiB = gpu.usedMiB
      device.drivesDisplay = gpu.drivesDisplay
      return device
    }
  }
}
