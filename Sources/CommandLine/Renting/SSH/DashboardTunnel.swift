import Foundation
import Market

/// The `ssh` command that brings a dashboard on this machine's loopback address to the computer of a user who is logged
/// in over ssh.
package struct DashboardTunnel {
  private static let standardPort = "22"

  package let command: String

  /// Nil outside of an ssh session, and for a link that other machines can reach anyway.
  package init?(to link: String, environment: [String: String]) {
    // The client's address and port, then the server's.
    let connection = environment["SSH_CONNECTION", default: ""].split(separator: " ").map(String.init)
    guard connection.count == 4,
      let match = link.prefixMatch(of: #/http://(localhost|127\.[0-9.]+|\[::1\]):([0-9]+)//#)
    else { return nil }
    let (_, host, port) = match.output
    // The node refuses any other Host than its own, so the local end has the same address and port.
    let local = host == "127.0.0.1" || host == "localhost" ? "\(port)" : "\(host):\(port)"
    let serverPort = connection[3] == Self.standardPort ? [] : ["-p", connection[3]]
    let user = environment["SUDO_USER"] ?? environment["USER"] ?? NSUserName()
    let words = ["ssh", "-N", "-L", "\(local):\(host):\(port)"] + serverPort + ["\(user)@\(connection[2])"]
    command = words.map(\.shellWord).joined(separator: " ")
  }
}
