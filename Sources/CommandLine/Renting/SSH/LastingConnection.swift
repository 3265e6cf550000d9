import CommandSupport
import Files
import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto

/// Runs `ssh` again whenever its connection is lost, for as long as the lease lasts.
struct LastingConnection {
  /// The option with which `ssh` exits if a tunnel cannot be opened.
  static let requiringTunnels: String = "-oExitOnForwardFailure=yes"
  /// The status with which `ssh` reports a failure of its own.
  private static let lostStatus: Int32 = 255
  private static let backoff = Backoff(first: .second, longest: .second * 10)

  let hosts: SSHHosts
  let words: [String]
  /// An interactive shell that is kept up beside the tunnels.
  var shell: LastingShell?
  /// Whether all that `ssh` can say once it is logged in is that it has lost the connection, which this explains better.
  private var holdsMessages: Bool { words.isEmpty || words.contains(Self.requiringTunnels) }

  /// Whether `ssh` with these words only forwards, and runs no command that must not be repeated.
  static func isRepeatable(_ words: [String]) -> Bool {
    var rest = words[...]
    while let word = rest.popFirst() {
      if ["-L", "-R", "-D"].contains(word), rest.popFirst() != nil { continue }
      guard ["-N", "-A", "-X", "-C", "-t"].contains(word) || ["-L", "-R", "-D"].contains(word.prefix(2)) else {
        return false
      }
    }
    return true
  }

  /// - Returns: the exit status of `ssh`, once it has ended for another reason or could not connect at all.
  func run(to first: LeaseDocument) async throws -> Int32 {
    let marker = "\(NSTemporaryDirectory())/p2pnode-connected-\(Hex.encode(Sodium.randomBytes(count: 16)))"
    let messages = marker + ".log"
    var lease = first
    var hasConnected = false
    var pause = Self.backoff.first
    while true {
      // ssh runs this once it is logged in and its tunnels listen.
      let command = ": > \(marker.shellWord)"
      var options = ["-oPermitLocalCommand=yes", "-oLocalCommand=\(SSHHosts.literal(command))"]
      if holdsMessages { options += ["-E", messages] }
      shell?.scrollScreenAway()
      let status = try await hosts.runSSH(to: lease, options + words + (shell?.arguments ?? []))
      let wasOpen = unlink(marker) == 0
      if !wasOpen, let text = WholeFile.kernelText(messages), !text.isEmpty { Terminal.write(text, to: .error) }
      unlink(messages)
      hasConnected = hasConnected || wasOpen
      guard status == Self.lostStatus, hasConnected else { return status }

      pause = Self.backoff.pause(after: wasOpen ? 0 : pause)
      try await Task.sleep(for: .milliseconds(pause))
      guard let ready = try await waitUntilReady(lease, announces: wasOpen) else { return 0 }
      lease = ready
    }
  }

  /// Logs in without showing errors, which would otherwise fill the screen at each attempt.
  private func answers(_ lease: LeaseDocument) async -> Bool {
    (try? await hosts.output(of: [lease.host, "true"])) != nil
  }

  /// - Returns: nil if the lease is over.
  private func waitUntilReady(_ lease: LeaseDocument, announces: Bool) async throws -> LeaseDocument? {
    var isTold = !announces
    var toldProblem: String?
    while true {
      var state = "your node does not answer"
      do {
        let current = try await hosts.client.leaseWithMachine(of: lease.id)
        guard !current.isOver else {
          Terminal.write(try await EndWarning.afterEnd(of: current, hosts.client), to: .error)
          return nil
        }
        if let problem = current.path?.problem, exchange(&toldProblem, with: problem) != problem {
          Terminal.write(TerminalText.clean(problem), to: .error)
        }
        let isReady = current.state == .ready
        state = isReady ? "the machine does not answer" : "the lease is \(current.state.rawValue)"
        if isReady, await answers(current) {
          if !isTold { Terminal.write("The connection was lost. Reconnecting; press Ctrl-C to stop.", to: .error) }
          return current
        }
      } catch {
        guard error.isPassing else { throw error }
      }
      if !isTold { Terminal.write("The connection was lost, and \(state). Waiting; press Ctrl-C to stop.", to: .error) }
      isTold = true
      try await Task.sleep(for: .seconds(1))
    }
  }
}
