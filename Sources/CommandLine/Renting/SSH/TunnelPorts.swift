import CommandSupport
import Foundation

/// Decides where tunnels to leases listen. A container's loopback address is out of its host's reach, so there a tunnel
/// needs a port that the container publishes, and has to listen on all of the container's addresses.
struct TunnelPorts {
  private static let variable = "P2PNODE_PUBLISHED_PORTS"
  private static let candidateCount = 100

  /// Nil outside of a container.
  private let published: ClosedRange<Int>?

  init(environment: [String: String] = ProcessInfo.processInfo.environment) throws(CommandFailure) {
    guard let text = environment[Self.variable], !text.isEmpty else {
      published = nil
      return
    }
    guard let match = text.wholeMatch(of: /([0-9]+)-([0-9]+)/),
      let first = UInt16(match.1), let last = UInt16(match.2), first > 0, first <= last
    else { throw CommandFailure(Self.variable, is: text, allowed: "a range of ports, such as 18800-18809") }
    published = Int(first)...Int(last)
  }

  /// The local ports to try for a server in a lease, best first.
  func candidates(for remote: Int) -> ClosedRange<Int> {
    // Only root may listen on the lowest ports.
    let first = remote < 1024 ? remote + 8000 : min(remote, 65_536 - Self.candidateCount)
    return published ?? first...(first + Self.candidateCount - 1)
  }

  func isPublished(_ local: Int) -> Bool { published?.contains(local) == true }

  /// What to tell a user whose browser will not reach a job's port; nil if it will.
  func warning(aboutServing local: Int) -> String? {
    guard let published, !published.contains(local) else { return nil }
    return "Port \(local) will be reachable only inside this container. To reach it from outside, use "
      + "--serve LOCAL:REMOTE with a local port from \(published.lowerBound) to \(published.upperBound)."
  }

  /// The same for a service's address.
  func warning(aboutListeningAt address: ServiceAddress) -> String? {
    guard let published, address.isLoopback || !published.contains(address.port) else { return nil }
    return "The service will be reachable only inside this container. To reach it from outside, use "
      + "--listen 0.0.0.0:PORT with a port from \(published.lowerBound) to \(published.upperBound)."
  }
}
