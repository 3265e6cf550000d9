import NIOCore
import NodeCrypto
import Wire

/// The first three frames of a connection. Once both sides have proved their node ids, a `SessionHandler` replaces it, or
/// on a stream a `StreamHandler`, or on a connection to a relay a `RelayLegHandler`.
///
/// | state | event | next |
/// |---|---|---|
/// | running | a whole message | waiting for its turn among those of the event loop; nothing more is read |
/// | waiting | its turn | running |
/// | waiting | its turn, and the message is the last, sent or received | done: the next handler takes over |
/// | running, waiting | bad message, wrong peer, deadline, end of stream, shutdown | done: closed and reported |
///
/// Nothing is sent to the peer about a failure: it sees the connection close.
final class HandshakeHandler: ChannelDuplexHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = Never
  typealias OutboundOut = ByteBuffer

  /// The event that ends a running handshake, because the transport shuts down.
  struct Shutdown: Sendable {}

  private let id: ConnectionID
  private let direction: ConnectionDirection
  private let services: TransportServices
  private let goal: HandshakeGoal?
  private let relay: NodeID?
  private let expectedPeer: NodeID?
  private var decoder = FrameDecoder(maximumBodyByteCount: FrameFormat.maximumHandshakeBodyByteCount)
  private var isRunning = true
  /// Made with the first message, so that a silent connection costs no computation.
  private var handshake: SecureHandshake?
  /// The message that waits for its turn.
  private var message: [UInt8]?
  /// Whether the channel has asked to read while a message waited.
  private var withholdsRead = false
  private var context: ChannelHandlerContext?
  private var remote: Endpoint?
  private var deadline: Scheduled<Void>?

  /// - Parameters:
  ///   - expectedPeer: the only node to accept; nil accepts any.
  ///   - goal: what the connection is for. Without one, the initiator decides.
  ///   - relay: the node at the other end of the socket, if the handshake runs through a circuit.
  init(
    id: ConnectionID, direction: ConnectionDirection, expectedPeer: NodeID? = nil, services: TransportServices,
    goal: HandshakeGoal? = nil, relay: NodeID? = nil
  ) {
    self.id = id
    self.direction = direction
    self.services = services
    self.expectedPeer = expectedPeer
    self.goal = goal
    self.relay = relay
  }

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    if context.channel.isActive { start(context: context) }
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    // If the channel closed before this handler was added, it does not report that again.
    fail(.closedByPeer, context: context)
    self.context = nil
  }

  func channelActive(context: ChannelHandlerContext) {
    // NIO completes a connect before it sends this event, so the handshake of a dial has already started.
    if isRunning, deadline == nil { start(context: context) }
    context.fireChannelActive()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard isRunning else { return context.fireChannelRead(data) }
    decoder.append(unwrapInboundIn(data))
    guard message == nil else {
      // Bytes arrive although no read was requested: when the peer has ended the stream, NIO reads all that the kernel
      // holds.
      if decoder.heldByteCount > SessionHandler.heldByteLimit { fail(.closedByPeer, context: context) }
      return
    }
    requestTurn(context: context)
  }

  func read(context: ChannelHandlerContext) {
    if message == nil { context.read() } else { withholdsRead = true }
  }

  func channelInactive(context: ChannelHandlerContext) {
    fail(decoder.endOfStream, context: context)
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    guard isRunning else { return context.fireErrorCaught(error) }
    fail(DisconnectReason(error), context: context)
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event is Shutdown { fail(.shutdown, context: context) }
    context.fireUserInboundEventTriggered(event)
  }

  private func start(context: ChannelHandlerContext) {
    remote = context.remoteAddress.flatMap(Endpoint.init)
    // The shutdown event may have been sent before this handler was added.
    guard !services.registry.isShutDown else { return fail(.shutdown, context: context) }
    let timeout = services.configuration.handshakeTimeout
    deadline = context.eventLoop.assumeIsolated().scheduleTask(in: timeout) {
      self.fail(.handshakeTimeout(limitMilliseconds: timeout.milliseconds), context: context)
    }
    guard direction == .outbound else { return }
    var handshake = makeHandshake()
    do throws(NoiseError) {
      send(try handshake.start(), context: context)
    } catch {
      return fail(.handshakeRefused(error), context: context)
    }
    self.handshake = consume handshake
  }

  private func makeHandshake() -> SecureHandshake {
    SecureHandshake(
      role: direction == .outbound ? .initiator : .responder, identity: services.identity, network: services.network,
      staticKey: services.noiseKey, ephemeralKey: .generate(), expectedPeer: expectedPeer,
      purpose: direction == .outbound ? goal?.purpose ?? .peer : .peer)
  }

  /// Asks for a turn for the next message, if it is whole.
  private func requestTurn(context: ChannelHandlerContext) {
    do throws(DisconnectReason) {
      guard let body = try decoder.next() else { return }
      message = [UInt8](buffer: body)
    } catch {
      return fail(error, context: context)
    }
    services.turns(on: context.eventLoop).request(for: self)
  }

  /// Takes the message that waits.
  ///
  /// - Returns: whether there was one still.
  func takeTurn() -> Bool {
    guard isRunning, let context, let message = message.take() else { return false }
    do throws(DisconnectReason) {
      try receive(message, context: context)
    } catch {
      fail(error, context: context)
    }
    if isRunning {
      requestTurn(context: context)
      resumeWithheldRead(context: context)
    }
    return true
  }

  private func resumeWithheldRead(context: ChannelHandlerContext) {
    guard withholdsRead, message == nil else { return }
    withholdsRead = false
    context.pipeline.read()
  }

  private func receive(_ message: [UInt8], context: ChannelHandlerContext) throws(DisconnectReason) {
    var handshake = handshake.take() ?? makeHandshake()
    let answer: [UInt8]?
    do throws(NoiseError) {
      answer = try handshake.receive(message)
    } catch {
      throw .handshakeRefused(error)
    }
    guard handshake.peer != services.identity.nodeID else { throw .selfConnection }
    if let answer { send(answer, context: context) }
    // Sending may have found the connection broken, which ends the handshake.
    guard isRunning else { return }
    if handshake.isComplete {
      try finish(handshake, context: context)
    } else {
      self.handshake = consume handshake
    }
  }

  private func send(_ message: [UInt8], context: ChannelHandlerContext) {
    let frame = FrameFormat.frame(handshakeMessage: message, allocator: context.channel.allocator)
    context.writeAndFlush(wrapOutboundOut(frame), promise: nil)
  }

  private func finish(
    _ handshake: consuming SecureHandshake, context: ChannelHandlerContext
  ) throws(DisconnectReason) {
    guard let remote else { throw .closedByPeer }
    guard let peer = handshake.peer else { preconditionFailure("a complete handshake has a peer") }
    let purpose = handshake.purpose
    if let goal, goal.purpose != purpose { throw .handshakeRefused(.unknownPurpose(purpose.rawValue)) }
    isRunning = false
    deadline?.cancel()
    let cipher = FrameCipher(session: handshake.finish(), allocator: context.channel.allocator)
    do throws(DisconnectReason) {
      switch purpose {
      case .peer: try beginSession(with: peer, at: remote, cipher, context: context)
      case .stream: try beginStream(with: peer, cipher, context: context)
      case .relay: try beginRelayLeg(with: peer, cipher, context: context)
      }
    } catch {
      return didFail(error, context: context)
    }
    // While this handler is still there to pass it on.
    resumeWithheldRead(context: context)
    context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
  }

  private func beginSession(
    with peer: NodeID, at remote: Endpoint, _ cipher: consuming FrameCipher, context: ChannelHandlerContext
  ) throws(DisconnectReason) {
    let connection = Connection(
      id: id, remoteNode: peer, remote: remote, direction: direction, relay: relay,
      configuration: services.configuration,
      eventLoop: context.eventLoop)
    try services.registry.activate(connection)
    let session = SessionHandler(connection: connection, cipher: cipher, decoder: decoder, services: services)
    decoder.removeAll()
    try add(session, context: context)
    if case .peer(let promise) = goal { promise.succeed(connection) }
  }

  private func beginStream(
    with peer: NodeID, _ cipher: consuming FrameCipher, context: ChannelHandlerContext
  ) throws(DisconnectReason) {
    try services.registry.becomeStream(id, with: peer)
    let handler = StreamHandler(cipher: cipher, decoder: decoder)
    decoder.removeAll()
    withholdsRead = false
    try add(handler, context: context)
    if case .stream(let promise) = goal {
      promise.succeed()
    } else {
      services.delegate.accepted(context.channel, from: peer)
    }
  }

  private func beginRelayLeg(
    with peer: NodeID, _ cipher: consuming FrameCipher, context: ChannelHandlerContext
  ) throws(DisconnectReason) {
    // Circuits do not nest, and a dial-back through a relay would prove nothing.
    guard relay == nil else { throw .handshakeRefused(.unknownPurpose(SecureHandshake.Purpose.relay.rawValue)) }
    let handler = RelayLegHandler(
      cipher: cipher, decoder: decoder, timeout: services.configuration.relayLegTimeout, on: context.eventLoop)
    decoder.removeAll()
    do {
      try add(handler, context: context)
    } catch {
      handler.message.fail(error)
      throw error
    }
    let leg = RelayLeg(id: id, node: peer, channel: context.channel, handler: handler)
    if case .relayLeg(let promise) = goal { promise.succeed(leg) } else { services.delegate.accepted(leg) }
  }

  private func add(_ handler: some ChannelHandler, context: ChannelHandlerContext) throws(DisconnectReason) {
    do {
      try context.pipeline.syncOperations.addHandler(handler, position: .after(self))
    } catch {
      // The pipeline refuses only when the channel has closed, and nobody has heard of the connection yet.
      throw DisconnectReason(error)
    }
  }

  private func fail(_ reason: DisconnectReason, context: ChannelHandlerContext) {
    guard isRunning else { return }
    isRunning = false
    deadline?.cancel()
    didFail(reason, context: context)
  }

  private func didFail(_ reason: DisconnectReason, context: ChannelHandlerContext) {
    decoder.removeAll()
    message = nil
    handshake = nil
    services.report(
      HandshakeFailure(remote: remote, direction: direction, reason: reason), at: context.eventLoop.now)
    goal?.fail(reason)
    context.close(promise: nil)
  }
}
