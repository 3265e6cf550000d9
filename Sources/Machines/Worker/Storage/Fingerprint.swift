import Files
import Glibc
import SystemPackage

/// Short names that change when their input does (FNV-1a). They are not proof against an attacker.
enum Fingerprint {
  static func of(_ texts: [String]) -> String {
    var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    for byte in texts.joined(separator: "\n").utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
    return String(hash, radix: 16)
  }

  /// A text that changes when the file is replaced or removed.
  static func stamp(ofFile path: String) -> String {
    guard let status = Stat(of: path) else { return path }
    return "\(path) \(status.size) \(status.st_mtim.tv_sec) \(status.st_mtim.tv_nsec)"
  }
}
