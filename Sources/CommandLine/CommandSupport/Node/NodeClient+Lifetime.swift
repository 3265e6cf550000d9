import Foundation
import Market
import NodeAPI
import NodeClient

/// Waiting for a node to start or to stop.
extension NodeClient {
  private static let pause = Duration.milliseconds(100)
  /// A node with a long history needs a while to read it.
  private static let longestStart = Duration.seconds(300)

  /// Nil if no node runs.
  package func statusIfRunning() async throws -> StatusDocument? {
    do { return try await call(API.status) } catch {
      switch error {
      case .noNode, .noDataDirectory, .connectionLost: return nil
      default: throw error
      }
    }
  }

  /// Waits until a node that has just been started can trade, or lacks only a peer.
  ///
  /// - Parameter failure: returns why the node's process has ended, or nil while it runs.
  package func waitUntilRunning(unless failure: () -> String?) async throws {
    let deadline = ContinuousClock.now + Self.longestStart
    while true {
      let status = try await statusIfRunning()
      if status?.state == .running { return }
      if let status, status.isWaitingForPeer {
        let outlook =
          status.peers == 0
          ? "It can trade as soon as another node connects." : "`status` says why it cannot trade yet."
        return Terminal.write("Your node has started. \(outlook)", to: .error)
      }
      if let reason = failure() { throw CommandFailure("the node did not start: \(reason)") }
      guard ContinuousClock.now < deadline else {
        throw CommandFailure("the node has started, but cannot trade yet. To see why: p2pnode status")
      }
      try await Task.sleep(for: Self.pause)
    }
  }
}

extension StatusDocument {
  /// How long a node gets to reach the peers that it knows.
  private static let dialingMilliseconds: TimeSpan = 15_000
  /// How long those get to return its feed. They have none of a key that has never placed an order.
  private static let fetchingMilliseconds: TimeSpan = 60_000

  /// After a reboot, a node needs a peer to confirm where its feed ends. A market's server may have none for hours.
  package var isWaitingForPeer: Bool {
    guard waitsFor == "feed-end" else { return false }
    if peers == 0 { return uptimeMs >= Self.dialingMilliseconds }
    return ownSequence == 0 && uptimeMs >= Self.fetchingMilliseconds
  }
}

extension NodeAPIClient {
  /// Asks the node to stop, and returns when it no longer answers.
  package func stopAndWait(pause: Duration, limit: Duration) async throws(NodeClientError) {
    do { _ = try await send(APIRequest(API.stop)) } catch {
      // A node that stops quickly may close the connection before its answer arrives.
      guard case .connectionLost = error else { throw error }
    }
    let deadline = ContinuousClock.now + limit
    while true {
      do { _ = try await call(API.status) } catch {
        switch error {
        case .noNode: return
        case .connectionLost, .timeout, .problem: break
        default: throw error
        }
      }
      guard ContinuousClock.now < deadline else { throw .timeout(request: "stop", seconds: limit.components.seconds) }
      try? await Task.sleep(for: pause)
      guard !Task.isCancelled else { throw .cancelled(request: "stop") }
    }
  }
}
