import Glibc
import HTTPTypes
import NIOCore
import Synchronization

/// The connections of a listener on which nobody has shown the token yet. There is room for some of them: one more
/// closes the oldest. So connections without the token, of which a client may open and keep as many as it likes, never
/// take the place of the owner's.
final class HTTPStrangers: Sendable {
  /// The most of them.
  static let maximumCount = 64
  /// They have at most this part of the file descriptors that the process may open.
  private static let descriptorShare = 8

  let access: HTTPAccess
  private let limit: Int
  /// The oldest first.
  private let channels = Mutex<[any Channel]>([])

  /// - Parameter access: tells known clients from strangers.
  init(access: HTTPAccess) {
    self.access = access
    var descriptors = rlimit()
    let isKnown = getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &descriptors) == 0
    let share = isKnown ? Int(clamping: descriptors.rlim_cur) / Self.descriptorShare : Self.maximumCount
    limit = max(1, min(Self.maximumCount, share))
  }

  /// Notes a new connection.
  func enter(_ channel: any Channel) {
    let oldest = channels.withLock { channels in
      channels.append(channel)
      return channels.count > limit ? channels.removeFirst() : nil
    }
    oldest?.close(promise: nil)
  }

  /// Notes the headers of a request: one with the token makes the client known.
  func hear(_ headers: HTTPFields, from channel: any Channel) {
    if access.isShown(in: headers) { leave(channel) }
  }

  /// Forgets a connection that has ended, or whose client is known.
  func leave(_ channel: any Channel) {
    channels.withLock { channels in channels.removeAll { $0 === channel } }
  }
}
