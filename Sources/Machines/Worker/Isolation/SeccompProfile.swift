import Files
import Foundation

/// Podman's own filter of system calls, without the right to create namespaces.
///
/// Only a user namespace needs refusing. All other kinds take a capability that a lease could gain in no other way.
enum SeccompProfile {
  private typealias Rule = [String: Any]

  private static let places = ["/etc/containers/seccomp.json", "/usr/share/containers/seccomp.json"]
  private static let creatingCalls = ["clone", "clone3", "unshare"]
  private static let newUserFlag = 0x1000_0000

  /// Derives the profile from the installed one, which the system keeps current.
  static func write(to path: String) throws {
    guard let source = places.first(where: { access($0, F_OK) == 0 }) else {
      throw StorageError("podman's seccomp profile is not at \(places.joined(separator: " or "))")
    }
    let document = try JSONSerialization.jsonObject(with: Data(WholeFile.read(source)))
    guard var profile = document as? [String: Any], let rules = profile["syscalls"] as? [Rule] else {
      throw StorageError("\(source) is not a seccomp profile")
    }
    profile["syscalls"] = rules.compactMap(withoutCreatingCalls) + ownRules
    try JSONSerialization.data(withJSONObject: profile).write(to: URL(fileURLWithPath: path))
  }

  private static func withoutCreatingCalls(_ rule: Rule) -> Rule? {
    guard let names = rule["names"] as? [String] else { return rule }
    let remaining = names.filter { !creatingCalls.contains($0) }
    return remaining.isEmpty ? nil : rule.merging(["names": remaining]) { $1 }
  }

  private static var ownRules: [Rule] {
    func flag(is value: Int) -> [Rule] {
      [["index": 0, "op": "SCMP_CMP_MASKED_EQ", "value": newUserFlag, "valueTwo": value]]
    }
    return [
      ["names": ["clone", "unshare"], "args": flag(is: 0), "action": "SCMP_ACT_ALLOW"],
      ["names": ["clone", "unshare"], "args": flag(is: newUserFlag), "action": "SCMP_ACT_ERRNO", "errnoRet": EPERM],
      // Its flags are behind a pointer, which no filter can follow. On this error, C libraries call `clone` instead.
      ["names": ["clone3"], "action": "SCMP_ACT_ERRNO", "errnoRet": ENOSYS],
    ]
  }
}
