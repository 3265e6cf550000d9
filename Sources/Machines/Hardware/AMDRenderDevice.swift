import Foundation

/// An AMD GPU as the kernel's driver shows it. This needs none of AMD's programs, which a container may lack.
public struct AMDRenderDevice: Hashable, Sendable {
  /// The file through which programs use it, such as `/dev/dri/renderD128`.
  public let path: String
  /// The board's unchanging id, written as `rocm-smi` does.
  public let id: String
  public let memoryMiB: Int64
  /// How busy it is, 0 to 100; nil when the driver does not say.
  public let loadPercent: Int64?
  /// The power that it draws now.
  public let drawWatts: Int64?
  /// Its temperature.
  public let celsius: Int64?
  /// The memory that is in use.
  public let usedMiB: Int64?
  /// Whether one of its outputs is on.
  public let drivesDisplay: Bool

  /// Those whose file this process has.
  ///
  /// - Parameter root: the folder with `dev` and `sys`.
  public static func all(root: String = "") -> [AMDRenderDevice] {
    names(in: root + "/dev/dri").filter { $0.hasPrefix("renderD") }.sorted().compactMap { name in
      let folder = "\(root)/sys/class/drm/\(name)/device"
      func number(_ file: String, radix: Int = 10) -> UInt64? {
        let text = try? String(contentsOfFile: "\(folder)/\(file)", encoding: .utf8)
        return text.flatMap { UInt64($0.trimmingCharacters(in: .whitespacesAndNewlines), radix: radix) }
      }
      guard let id = number("unique_id", radix: 16), let bytes = number("mem_info_vram_total") else { return nil }
      let sensor = names(in: folder + "/hwmon").first
      let microwatts = sensor.flatMap { number("hwmon/\($0)/power1_average") ?? number("hwmon/\($0)/power1_input") }
      return AMDRenderDevice(
        path: "/dev/dri/\(name)", id: "0x" + String(id, radix: 16), memoryMiB: Int64(bytes >> 20),
        loadPercent: number("gpu_busy_percent").map { Int64(min($0, 100)) },
        drawWatts: microwatts.map { Int64($0 / 1_000_000) },
        celsius: sensor.flatMap { number("hwmon/\($0)/temp1_input") }.map { Int64($0 / 1000) },
        usedMiB: number("mem_info_vram_used").map { Int64($0 >> 20) },
        drivesDisplay: hasEnabledOutput(in: folder + "/drm"))
    }
  }

  private static func names(in folder: String) -> [String] {
    (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
  }

  /// The outputs are folders such as `card1/card1-DP-1`.
  private static func hasEnabledOutput(in folder: String) -> Bool {
    func cards(in path: String) -> [String] { names(in: path).filter { $0.hasPrefix("card") }.map { "\(path)/\($0)" } }
    return cards(in: folder).flatMap(cards).contains { output in
      (try? String(contentsOfFile: output + "/enabled", encoding: .utf8)) == "enabled\n"
    }
  }
}
