import Glibc

/// Finds out whether packets leave the machine and return, by asking the leases' own DNS servers for the root zone.
struct InternetProbe: Sendable {
  /// A lease's firewall passes packets with this mark, which the lease itself has no right to set. It avoids the bits
  /// by which podman and Kubernetes ask for masquerading.
  static let mark: UInt32 = 0x32
  private static let attempts: Int = 3
  private static let timeoutMilliseconds: Int32 = 1500
  /// A header with one question, the empty name, type NS and class IN (RFC 1035).
  private static let query: [UInt8] = [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0] + [0] + [0, 2] + [0, 1]

  let servers: [String]

  /// Nil if there is nothing to probe. A sandbox takes its network over, and a test network must contact nobody.
  init?(_ settings: WorkerSettings) {
    let isTestNetwork = settings.standIns != nil && settings.nameServers.isEmpty
    guard settings.network != "none", !settings.isSandbox, !isTestNetwork else { return nil }
    servers = settings.currentNameServers
  }

  /// Whether any server answers in the calling thread's network.
  func isAnswered() -> Bool {
    (0..<Self.attempts).contains { _ in servers.contains(where: ask) }
  }

  private func ask(_ server: String) -> Bool {
    let isAnswered = try? InsideNetwork.withSocket(for: server, port: 53, type: SOCK_DGRAM) { socket, target in
      var mark = Self.mark
      setsockopt(socket, SOL_SOCKET, SO_MARK, &mark, socklen_t(MemoryLayout<UInt32>.size))
      guard connect(socket, target.ai_addr, target.ai_addrlen) == 0 else { return false }
      // The firewall of a container that an earlier version has started may refuse the mark, which proves nothing.
      guard send(socket, Self.query, Self.query.count, 0) > 0 else { return errno == EPERM }
      var answer = pollfd(fd: socket, events: Int16(POLLIN), revents: 0)
      return poll(&answer, 1, Self.timeoutMilliseconds) == 1 && answer.revents == POLLIN
    }
    return isAnswered == true
  }
}
