import Foundation

/// Reads the AMD GPUs of this machine with `rocm-smi`, or with `amd-smi` where that is missing or fails.
enum AMDProbe {
  /// Where ROCm installs them, for when they are not on the path.
  private static let usualFolder = "/opt/rocm/bin"
  /// The most output that is accepted in bytes; a machine with eight GPUs gives some kilobytes.
  private static let maximumOutputBytes = 1 << 20

  static func read(within limit: Duration) -> HardwareProbe.Finding {
    var found = failure(.rocmSMI, .absent("there is no rocm-smi or amd-smi on the path or in \(usualFolder)"))
    for source in [HardwareSource.rocmSMI, .amdSMI] where found.report.outcome != .read {
      if let path = find(source.rawValue) { found = ask(source, at: path, within: limit) }
    }
    return found
  }

  private static func ask(_ source: HardwareSource, at path: String, within limit: Duration) -> HardwareProbe.Finding {
    let arguments =
      source == .amdSMI
      ? ["static", "--asic", "--bus", "--vram", "--driver", "--limit"]
      : [
        "--showproductname", "--showuniqueid", "--showmeminfo", "vram", "--showmaxpower", "--showdriverversion",
        "--showbus",
      ]
    let result: CommandRunner.Result
    do {
      result = try CommandRunner.run(path, arguments + ["--json"], within: limit, maximumBytes: maximumOutputBytes)
    } catch { return failure(source, .failed("\(path) \(error)")) }
    let text = String(decoding: result.output, as: UTF8.self).lowercased()
    if ["driver not initialized", "driver not loaded", "drivers not loaded", "not found in modules"].contains(
      where: text.contains)
    {
      return failure(source, .absent("\(path) is there, but AMD's driver is not loaded"))
    }
    do throws(AMDOutput.OutputError) {
      let reading = try source == .amdSMI ? AMDOutput(amdSMI: result.output) : AMDOutput(rocmSMI: result.output)
      guard result.status == 0 || !reading.devices.isEmpty else {
        return failure(source, .failed("\(path) ended with status \(result.status)"))
      }
      var report = SourceReport(source, .read)
      report.problems = reading.problems
      let kernel = AMDRenderDevice.all()
      let devices = reading.devices.map { device in
        var device = device
        let found = kernel.first { $0.id == device.uuid }
        (device.loadPercent, device.drawWatts, device.usedMiB) = (found?.loadPercent, found?.drawWatts, found?.usedMiB)
        return device
      }
      return HardwareProbe.Finding(devices: devices, report: report)
    } catch {
      let said = AMDOutput.firstLine(of: result.output).map { ": \($0)" } ?? ""
      return failure(
        source,
        .failed(result.status == 0 ? "\(path) printed \(error)" : "\(path) ended with status \(result.status)\(said)"))
    }
  }

  private static func failure(_ source: HardwareSource, _ outcome: SourceReport.Outcome) -> HardwareProbe.Finding {
    HardwareProbe.Finding(report: SourceReport(source, outcome))
  }

  private static func find(_ command: String) -> String? {
    let path = (ProcessInfo.processInfo.environment["PATH"] ?? "") + ":" + usualFolder
    // An empty or relative part of the path would run a program in the working directory.
    return path.split(separator: ":").filter { $0.hasPrefix("/") }.map { "\($0)/\(command)" }.first(
      where: FileManager.default.isExecutableFile)
  }
}
