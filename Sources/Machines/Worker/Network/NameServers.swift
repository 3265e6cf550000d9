import Files
import Foundation

/// The DNS servers that containers ask.
public enum NameServers {
  /// For a machine whose own servers a container cannot reach.
  static let fallback = ["1.1.1.1", "9.9.9.9"]

  /// The machine's upstream servers. With systemd-resolved, `/etc/resolv.conf` names only a stub on loopback.
  static func ofMachine() -> [String] {
    let files = ["/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"]
    return upstream(in: files.compactMap(WholeFile.kernelText))
  }

  /// The servers of the first file that has any which a container can reach. The engines' bridges have no IPv6.
  static func upstream(in files: [String]) -> [String] {
    for text in files {
      let lines = text.split(whereSeparator: \.isNewline).map { $0.split(whereSeparator: \.isWhitespace) }
      let servers = lines.filter { $0.count >= 2 && $0[0] == "nameserver" }.map { String($0[1]) }
      let reachable = servers.filter { isUsable($0) && !$0.contains(":") }
      if !reachable.isEmpty { return reachable }
    }
    return fallback
  }

  /// Whether the text is an IP address, and not one of a container's own loopback device.
  public static func isUsable(_ text: String) -> Bool {
    var bytes = [UInt8](repeating: 0, count: 16)
    if inet_pton(AF_INET, text, &bytes) == 1 { return bytes[0] != 127 && bytes[0] != 0 }
    return inet_pton(AF_INET6, text, &bytes) == 1 && bytes.dropLast().contains { $0 != 0 }
  }
}
