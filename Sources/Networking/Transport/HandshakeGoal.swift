import NIOCore
import NodeCrypto

/// What this node opens a connection for, with the promise of the result. A failure is a `DisconnectReason`.
enum HandshakeGoal: Sendable {
  case peer(EventLoopPromise<Connection>)
  case stream(EventLoopPromise<Void>)
  case relayLeg(EventLoopPromise<RelayLeg>)

  var purpose: SecureHandshake.Purpose {
    switch self {
    case .peer: .peer
    case .stream: .stream
    case .relayLeg: .relay
    }
  }

  func fail(_ reason: DisconnectReason) {
    switch self {
    case .peer(let promise): promise.fail(reason)
    case .stream(let promise): promise.fail(reason)
    case .relayLeg(let promise): promise.fail(reason)
    }
  }
}
