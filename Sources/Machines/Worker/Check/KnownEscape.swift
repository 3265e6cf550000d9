import Foundation
import Programs
import WorkerCore
import WorkerProtocol

/// The latest published way out of a container through one program. A version that fixes it fixes the earlier ones too.
struct KnownEscape {
  let program: String
  /// The Debian package that has it.
  let package: String
  let advisory: String
  let affected: [Range<ProgramVersion>]

  // From runc's changelog, crun's release notes and NVIDIA's security bulletins.
  static let runc = KnownEscape(
    program: "runc", package: "runc", advisory: "CVE-2025-52881",
    affected: [ProgramVersion(0)..<ProgramVersion(1, 2, 8), ProgramVersion(1, 3)..<ProgramVersion(1, 3, 3)])
  static let crun = KnownEscape(
    program: "crun", package: "crun", advisory: "CVE-2019-18837",
    affected: [ProgramVersion(0)..<ProgramVersion(0, 10, 5)])
  static let toolkit = KnownEscape(
    program: "nvidia-ctk", package: "nvidia-container-toolkit", advisory: "CVE-2026-24260",
    affected: [ProgramVersion(0)..<ProgramVersion(1, 19, 1)])

  /// The warnings about the programs that start this machine's containers.
  static func warnings(for settings: WorkerSettings) -> [CheckFinding] {
    let runtime = settings.runtimeInUse
    let runtimes = [runc, crun].filter { runtime.hasSuffix($0.program) }
    let inUse = runtimes.map { ($0, runtime) } + [(toolkit, toolkit.program)]
    return inUse.compactMap { escape, path in
      ProgramVersion(of: path).flatMap { escape.warning(about: $0, changelog: escape.installedChangelog) }
    }
  }

  /// - Parameter changelog: the package's. Distributions fix an advisory without changing the version.
  func warning(about version: ProgramVersion, changelog: @autoclosure () -> String) -> CheckFinding? {
    guard let range = affected.first(where: { $0.contains(version) }), !changelog().contains(advisory) else {
      return nil
    }
    let alternative = program == Self.runc.program ? ", or use podman with --runtime crun" : ""
    return CheckFinding(
      CheckFinding.trialPrefix + program, .warning,
      "version \(version) has a known flaw through which a renter may break out of its container (\(advisory))",
      fix: "update \(package) to \(range.upperBound) or later\(alternative)")
  }

  private var installedChangelog: String {
    (try? Program.run("zcat", ["/usr/share/doc/\(package)/changelog.Debian.gz"])) ?? ""
  }
}
