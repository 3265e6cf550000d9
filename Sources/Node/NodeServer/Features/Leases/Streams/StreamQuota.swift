import NIOCore
import NodeCrypto

/// Limits how many streams of one kind are open to each provider. Others wait for their turn.
///
/// A provider refuses more than 64 streams of one node. Without a quota, the background work for many leases would take
/// all of them, and the renter's own shells would be refused.
actor StreamQuota {
  private let limit: Int
  private var counts: [NodeID: Int] = [:]
  private var waiting: [NodeID: [CheckedContinuation<Void, Never>]] = [:]

  init(limit: Int) { self.limit = limit }

  /// Opens a stream once there is room. It counts until it is closed.
  nonisolated func open(to provider: NodeID, with opening: () async throws -> any Channel) async throws -> any Channel {
    await acquire(provider)
    do {
      let stream = try await opening()
      stream.closeFuture.whenComplete { _ in Task { await self.release(provider) } }
      return stream
    } catch {
      await release(provider)
      throw error
    }
  }

  /// How many streams wait for their turn.
  func waitingCount(for provider: NodeID) -> Int { waiting[provider]?.count ?? 0 }

  private func acquire(_ provider: NodeID) async {
    guard counts[provider, default: 0] >= limit else { return counts[provider, default: 0] += 1 }
    await withCheckedContinuation { waiting[provider, default: []].append($0) }
  }

  private func release(_ provider: NodeID) {
    if waiting[provider]?.isEmpty == false {
      waiting[provider]?.removeFirst().resume()
      return
    }
    waiting[provider] = nil
    let count = counts[provider, default: 1] - 1
    counts[provider] = count > 0 ? count : nil
  }
}
