import Files
import Foundation
import Hardware
import Programs
import WorkerCore
import WorkerProtocol

/// The result of a check, with the versions that explain it, for an owner to send to the project.
///
/// It has no logs, variables or options, since nobody can tell what is secret in those.
public enum CheckReport {
  private static let programs = ["podman", "docker", "runc", "crun", "nvidia-ctk", "nft"]

  /// The report's text.
  ///
  /// - Parameter version: that of p2pnode.
  public static func text(of findings: [CheckFinding], version: String) -> String {
    let results = findings.flatMap { finding in
      let steps = (finding.record ?? []).map { "  " + redacted($0) }
      return ["\(finding.verdict.rawValue) \(redacted(finding.sentence))"] + steps
    }
    return (["p2pnode \(version)"] + system + hardware + [""] + results + [""]).joined(separator: "\n")
  }

  private static var system: [String] {
    let release = WholeFile.kernelText("/etc/os-release")?.firstMatch(of: /PRETTY_NAME="(.*)"/)?.1
    let hasUnifiedGroups = access("/sys/fs/cgroup/cgroup.controllers", F_OK) == 0
    let versions = Self.programs.compactMap { name in ProgramVersion(of: name).map { "\(name) \($0)" } }
    return [
      "system \(release ?? "unknown")",
      "kernel \(WholeFile.kernelText("/proc/sys/kernel/osrelease") ?? "unknown")",
      "cgroup \(hasUnifiedGroups ? "v2" : "v1")",
    ] + versions
  }

  private static var hardware: [String] {
    guard let report = try? MachineGPUs.hardware(askedBy: Program.ownPath) else { return ["no driver has answered"] }
    return report.devices.flatMap { gpu in
      let versions = "driver \(gpu.driver ?? "unknown"), CUDA \(gpu.cuda ?? "unknown")"
      return ["gpu \(gpu.name), \(gpu.memoryMiB) MiB, \(versions)", "  " + modes(of: gpu)]
    }
  }

  private static func modes(of gpu: GPUDevice) -> String {
    func word(_ isOn: Bool?) -> String { isOn.map { $0 ? "on" : "off" } ?? "unknown" }
    let parts = [
      "compute mode \(gpu.computeMode?.rawValue ?? "unknown")", "persistence \(word(gpu.isPersistent))",
      "partitioning \(word(gpu.isPartitioned))", "display \(word(gpu.drivesDisplay))",
      gpu.usedMiB.map { "\($0) MiB in use" }, gpu.powerCapWatts.map { "limit \($0) W" }, gpu.interconnect,
    ]
    return parts.compactMap(\.self).joined(separator: ", ")
  }

  /// Without what identifies the machine, its owner or its network.
  static func redacted(_ original: String) -> String {
    let hostname = WholeFile.kernelText("/proc/sys/kernel/hostname") ?? ""
    // URLs, host names and the names of images. File names look alike, and are needed to understand an error.
    let name =
      /(^|[\s"(])([a-z]+:\/\/|localhost|(?!Mbit|Gop\/s|GB\/s)[\w-]+\/|(?:[\w-]+\.)+(?!so\b|json|yaml|ext4)[A-Za-z]{2})[^\s",;)]*/
    var text = original.replacing(name.wordBoundaryKind(.simple)) { $0.1 + "[hidden]" }
    text.replace(/[A-Za-z0-9-]+/) { $0.output == hostname ? "[hidden]" : $0.output }
    text.replace(/\/(?:home|media)\/[^\/\s]+/, with: "/[hidden]")
    text.replace(/GPU-[0-9a-f-]{36}|0x[0-9a-f]{8,}|[0-9a-f]{32,}/, with: "[id]")
    text.replace(/[0-9]{1,3}(?:\.[0-9]{1,3}){3}|(?:[0-9a-f]{0,4}:){2,7}[0-9a-f]{1,4}/, with: "[address]")
    return text
  }
}
