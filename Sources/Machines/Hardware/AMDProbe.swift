import Foundation
import Programs

/// Reads the AMD GPUs of this machine with `rocm-smi`, or with `amd-smi` where that is missing or fails.
enum AMDProbe {
  typealias Finding = HardwareProbe.Finding

  /// Where ROCm installs them, for when they are not on the path.
  private static let usualFolder = "/opt/rocm/bin"
  /// The most output that is accepted in bytes; a machine with eight GPUs gives some kilobytes.
  private static let maximumOutputBytes = 1 << 20

  static func read(within limit: Duration) -> Finding {
    var found = Finding(.rocmSMI, .absent("rocm-smi and amd-smi were not found in PATH or in \(usualFolder)"))
    for source in [HardwareSource.rocmSMI, .amdSMI] where found.report.outcome != .read {
      let path = Program.find(source.rawValue) ?? Program.find("\(usualFolder)/\(source.rawValue)")
      if let path { found = ask(source, at: path, within: limit) }
    }
    return found
  }

  private static func ask(_ source: HardwareSource, at path: String, within limit: Duration) -> Finding {
    let arguments =
      source == .amdSMI
      ? ["static", "--asic", "--bus", "--vram", "--driver", "--limit"]
      : [
        "--showproductname", "--showuniqueid", "--showmeminfo", "vram", "--showmaxpower", "--showdriverversion",
        "--showbus",
      ]
    let result: Program.Outcome
    do {
      result = try Program.outcome(of: path, arguments + ["--json"], within: limit, maximumBytes: maximumOutputBytes)
    } catch { return Finding(source, .failed("\(path): \(error.reason)")) }
    // Depending on the release, messages go to either stream.
    let output = Array(result.errorOutput.utf8) + [0x0A] + result.output
    let succeeded = result.exit == .status(0)
    let text = String(decoding: output, as: UTF8.self).lowercased()
    if ["driver not initialized", "driver not loaded", "drivers not loaded", "not found in modules"].contains(
      where: text.contains)
    {
      return Finding(source, .absent("\(path) is installed, but the AMD driver is not loaded"))
    }
    // Without a GPU, rocm-smi prints only a message.
    let document = result.output.contains(UInt8(ascii: "{")) ? result.output : output
    do throws(AMDOutput.OutputError) {
      let reading = try source == .amdSMI ? AMDOutput(amdSMI: document) : AMDOutput(rocmSMI: document)
      guard succeeded || !reading.devices.isEmpty else {
        return Finding(source, .failed("\(path) ended with \(result.exit)"))
      }
      let kernel = AMDRenderDevice.all()
      let devices = reading.devices.map { device in
        var device = device
        let found = kernel.first { $0.id == device.uuid }
        device.loadPercent = found?.loadPercent
        device.drawWatts = found?.drawWatts
        device.celsius = found?.celsius
        device.usedMiB = found?.usedMiB
        return device
      }
      return Finding(source, .read, devices: devices, problems: reading.problems)
    } catch {
      let said = AMDOutput.firstLine(of: output).map { ": \($0)" } ?? ""
      return Finding(
        source, .failed(succeeded ? "\(path) printed \(error)" : "\(path) ended with \(result.exit)\(said)"))
    }
  }
}
