import NodeAPI
import Synchronization
import Testing

/// What an attack costs a node, in bytes: the most by which its memory and store have grown, and what it has received.
final class AttackCost: Sendable {
  struct Figures: Sendable {
    var memory = 0
    var store = 0
    var received = 0
  }

  let node: TestNode
  private let calm: Figures
  private let highest = Mutex(Figures())

  /// Takes the figures before the attack.
  init(for node: TestNode) async throws {
    self.node = node
    calm = try await Self.figures(of: node)
  }

  var growth: Figures { highest.withLock { $0 } }

  func sample() async throws {
    let now = try await Self.figures(of: node)
    highest.withLock { highest in
      highest.memory = max(highest.memory, now.memory - calm.memory)
      highest.store = max(highest.store, now.store - calm.store)
      highest.received = now.received - calm.received
    }
  }

  private static func figures(of node: TestNode) async throws -> Figures {
    let status = try await node.client.call(API.status)
    let metrics = try RawRequest.get("/metrics", from: node).body.split(separator: "\n")
    let traffic = metrics.first { $0.hasPrefix(#"p2pnode_traffic_bytes_total{direction="received"}"#) }
    let received = try #require(traffic?.split(separator: " ").last.flatMap { Double($0) })
    let disk = try #require(status.disk)
    return Figures(memory: node.residentByteCount, store: Int(disk.storeBytes), received: Int(received))
  }
}
