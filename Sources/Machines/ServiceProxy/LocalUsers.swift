import CLinux
import Foundation
import NIOCore

/// Tells which user of this computer has opened a connection. Every user can connect to a port on loopback.
package enum LocalUsers {
  /// Programs of Windows reach WSL's loopback through root's relay, or from outside of this kernel.
  private static let isUnderWindows: Bool = {
    let release = try? String(contentsOfFile: "/proc/sys/kernel/osrelease", encoding: .utf8)
    return release?.lowercased().contains("microsoft") == true
  }()

  /// Whether a client is this process's user or root, or may be for all that this system can tell.
  static func admits(_ client: any Channel) -> Bool {
    guard let listener = client.parent, areKnown(at: listener) else { return true }
    guard let remote = client.remoteAddress, let local = client.localAddress else { return false }
    let owner = remote.withSockAddr { own, _ in local.withSockAddr { peer, _ in linux_socket_owner(own, peer) } }
    return owner == 0 || owner == Int(geteuid())
  }

  /// What to tell the owner of a listener whose clients cannot be told apart; nil if they can.
  static func warning(about listener: any Channel) -> String? {
    guard !areKnown(at: listener) else { return nil }
    let port = listener.localAddress?.port ?? 0
    return "This system cannot tell its users apart, so every user of this computer can reach port \(port)."
  }

  /// The clients of a port that a container publishes are outside of it. A kernel that cannot be asked does not even
  /// know the listener.
  private static func areKnown(at listener: any Channel) -> Bool {
    guard !isUnderWindows, let address = listener.localAddress, AccessPolicy.isLocal(address.ipAddress ?? "") else {
      return false
    }
    return address.withSockAddr { own, _ in linux_socket_owner(own, nil) } >= 0
  }
}
