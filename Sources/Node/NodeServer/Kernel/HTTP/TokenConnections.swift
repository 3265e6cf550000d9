import HTTPTypes
import NIOCore
import Synchronization

/// The TCP connections of API tokens. Each token has a share of them, and loses them when its secret stops being valid.
final class TokenConnections: Sendable {
  private struct User {
    let name: String
    let secret: Substring
  }

  static let maximumPerToken: Int = 100
  private static let checkInterval: TimeAmount = .milliseconds(500)

  private let tokens: any TokenAuthority
  private let strangers: HTTPStrangers
  private let rates: RequestRates
  /// A proxy may reuse a connection for another token, so it belongs to that of its latest request.
  private let users = Mutex<[ObjectIdentifier: User]>([:])

  init(tokens: any TokenAuthority, strangers: HTTPStrangers, rates: RequestRates) {
    self.tokens = tokens
    self.strangers = strangers
    self.rates = rates
  }

  /// Counts a request. A connection that is refused stays among the strangers, whose number is limited too.
  ///
  /// - Returns: the limit that the token has exceeded; nil if none.
  func count(on channel: any Channel, name: String, secret: Substring) -> Problem? {
    do {
      try admit(channel, name: name, secret: secret)
      try rates.admitRequest(of: name)
      return nil
    } catch {
      return error
    }
  }

  private func admit(_ channel: any Channel, name: String, secret: Substring) throws(Problem) {
    let key = ObjectIdentifier(channel)
    let isNew = try users.withLock { users throws(Problem) in
      guard users[key]?.name == name || users.values.count(where: { $0.name == name }) < Self.maximumPerToken else {
        throw Problem.overLimit("the token \(name) has \(Self.maximumPerToken) open connections; close one first")
      }
      return users.updateValue(User(name: name, secret: secret), forKey: key) == nil
    }
    guard isNew else { return }
    strangers.leave(channel)
    let checks = channel.eventLoop.scheduleRepeatedTask(initialDelay: Self.checkInterval, delay: Self.checkInterval) {
      [self] _ in
      guard let user = users.withLock({ $0[key] }), !tokens.isValid(user.secret) else { return }
      channel.close(promise: nil)
    }
    channel.closeFuture.whenComplete { [self] _ in
      checks.cancel()
      users.withLock { $0[key] = nil }
    }
  }
}
