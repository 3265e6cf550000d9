import Foundation
import Gossip
import Leases
import Logging
import Market
import NIOCore
import NIOPosix
import NodeCrypto
import Records
import Synchronization
import Transport
import Wire
import WorkerProtocol

/// A played member's direct link to a real node, without the rest of the gossip. Over such a link, a real member too gets
/// only that node's own entries.
final class DirectLink: TransportDelegate {
  enum Event: Sendable {
    case greeted
    case heard(CounterpartyMessage)
    case entries([WireSignedEntry])
    case failed(String)
  }

  let events: AsyncStream<Event>
  private let continuation: AsyncStream<Event>.Continuation
  private let address: PeerAddress
  private let open = Mutex<(transport: Transport, connection: Connection?)?>(nil)

  init(to address: PeerAddress) {
    self.address = address
    (events, continuation) = AsyncStream.makeStream()
  }

  func connect(as identity: Identity, network: NetworkID) async throws {
    let transport = Transport(
      identity: identity, network: network, eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
      logger: Logger(label: "benchmark") { _ in SwiftLogNoOpLogHandler() }, delegate: self)
    open.withLock { $0 = (transport, nil) }
    _ = try await transport.dial(host: address.host, port: Int(address.port))
  }

  func close() async {
    continuation.finish()
    await open.withLock { $0.take() }?.transport.shutdown()
  }

  // MARK: Sending

  func send(_ message: CounterpartyMessage) { send(wire: message.wire) }

  func push(_ entry: SignedEntry) { send(wire: .push(.with { $0.entries = [entry.wire] })) }

  func ping() { send(wire: .ping(WirePing())) }

  private func send(wire message: WirePeerMessage.OneOf_Message) {
    open.withLock { $0?.connection }?.send(OutgoingMessage.encode(message), priority: .urgent)
  }

  /// Whether a service of a lease answers, on a stream of its own.
  func answers(_ service: WorkerStream.Service, of trade: TradeID) async throws -> Bool {
    guard let transport = open.withLock({ $0?.transport }) else { return false }
    let stream = try await transport.openStream(host: address.host, port: Int(address.port))
    defer { stream.close(promise: nil) }
    let opening = StreamOpening.lease(trade, service: service.rawValue).encoded()
    let answer = stream.eventLoop.makePromise(of: Bool.self)
    stream.eventLoop.execute {
      do { try stream.pipeline.syncOperations.addHandler(AnswerReader(answer)) } catch { return answer.fail(error) }
      var question = ByteBuffer(integer: UInt16(opening.count))
      question.writeBytes(opening)
      stream.writeAndFlush(question, promise: nil)
      stream.read()
    }
    return try await answer.futureResult.get()
  }

  // MARK: The transport

  func connected(_ connection: Connection) {
    open.withLock { $0?.connection = connection }
    var hello = WireHello()
    hello.protocol = GossipCore.protocolVersion
    hello.delivery = .byHand
    hello.ledgerVersion = GossipCore.ledgerVersion
    send(wire: .hello(hello))
    send(wire: .neighbour(.with { $0.kind = .direct }))
  }

  func received(_ message: ByteBuffer, from connection: Connection) {
    defer { connection.consumed(message.readableBytes) }
    switch try? WirePeerMessage.decode(Array(buffer: message)).message {
    case .hello: continuation.yield(.greeted)
    case .ping(let ping): send(wire: .pong(.with { $0.id = ping.id }))
    case .neighbour: send(wire: .neighbourAnswer(.with { $0.accepted = true }))
    case .lease(let bytes): continuation.yield(.heard(.lease(Array(bytes))))
    case .account(let bytes): continuation.yield(.heard(.account(Array(bytes))))
    case .push(let push): continuation.yield(.entries(push.entries))
    case nil: continuation.yield(.failed("the node sent an unreadable message"))
    default: break
    }
  }

  func disconnected(_ connection: Connection, reason: DisconnectReason) {
    continuation.yield(.failed("the connection to the node ended: \(reason)"))
  }

  func writable(_ connection: Connection) {}

  func handshakeFailed(_ failure: HandshakeFailure) {}
}

/// Reads a stream up to the end of the service's one line. A refusal has no such line.
private final class AnswerReader: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private var answer: EventLoopPromise<Bool>?

  init(_ answer: EventLoopPromise<Bool>) { self.answer = answer }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if unwrapInboundIn(data).readableBytesView.last == UInt8(ascii: "\n") { answer.take()?.succeed(true) }
  }

  func channelReadComplete(context: ChannelHandlerContext) { context.read() }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event as? ChannelEvent == .inputClosed { answer.take()?.succeed(false) }
  }

  func handlerRemoved(context: ChannelHandlerContext) { answer.take()?.succeed(false) }
}
