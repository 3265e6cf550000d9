import NIOCore
import NodeCrypto

/// Takes the number of bytes that a relay has read from a circuit. Returns how long to wait before reading more, or nil
/// to close the circuit. It is called on event loops.
public typealias CircuitCharge = @Sendable (_ byteCount: Int) -> TimeAmount?

extension Transport {
  /// Small enough that many stalled circuits hold little memory, and large enough for a fast copy.
  private static let circuitReadAllocator = AdaptiveRecvByteBufferAllocator(
    minimum: 2 << 10, initial: 4 << 10, maximum: 128 << 10)
  private static let circuitWriteWindow = ChannelOptions.Types.WriteBufferWaterMark(low: 128 << 10, high: 256 << 10)

  /// Connects to a node with the purpose "relay".
  ///
  /// - Parameter eventLoop: runs the connection; nil for any.
  /// - Throws: as `dial`.
  public func openRelayLeg(
    host: String, port: Int, expecting node: NodeID?, on eventLoop: (any EventLoop)? = nil
  ) async throws(TransportError) -> RelayLeg {
    try await connect(host: host, port: port, expecting: node, on: eventLoop, goal: HandshakeGoal.relayLeg).result
  }

  // MARK: The ends

  /// Opens a connection between peers through a circuit that a relay has granted. The delegate hears of it first.
  @discardableResult
  public func dial(_ node: NodeID, through leg: RelayLeg) async throws(DisconnectReason) -> Connection {
    let completion = leg.channel.eventLoop.makePromise(of: Connection.self)
    shakeHands(with: node, through: leg, direction: .outbound, goal: .peer(completion), after: nil)
    return try await completion.futureResult.valueOrDisconnectReason()
  }

  /// Opens a stream through a circuit that a relay has granted. It behaves like a direct one.
  public func openStream(to node: NodeID, through leg: RelayLeg) async throws(DisconnectReason) -> any Channel {
    let completion = leg.channel.eventLoop.makePromise(of: Void.self)
    shakeHands(with: node, through: leg, direction: .outbound, goal: .stream(completion), after: nil)
    try await completion.futureResult.valueOrDisconnectReason()
    return leg.channel
  }

  /// Sends `message` to a relay, and waits for the handshake of `node` in the circuit. The delegate hears of the
  /// connection or stream as if `node` had dialled.
  public func accept(_ node: NodeID, through leg: RelayLeg, after message: [UInt8]) {
    shakeHands(with: node, through: leg, direction: .inbound, goal: nil, after: message)
  }

  private func shakeHands(
    with node: NodeID, through leg: RelayLeg, direction: ConnectionDirection, goal: HandshakeGoal?,
    after message: [UInt8]?
  ) {
    let services = services
    leg.channel.eventLoop.execute {
      do {
        if let frame = try leg.detach(sealing: message) { leg.channel.writeAndFlush(frame, promise: nil) }
        let handler = HandshakeHandler(
          id: leg.id, direction: direction, expectedPeer: node, services: services, goal: goal, relay: leg.node)
        try leg.channel.pipeline.syncOperations.addHandler(handler)
      } catch {
        goal?.fail(DisconnectReason(error))
        leg.close()
      }
    }
  }

  // MARK: The relay

  /// Joins two legs into a circuit, and then sends `answer` to the caller. If one has closed, both are closed.
  ///
  /// The legs no longer count as connections: the layer above limits the number of circuits.
  public func join(caller: RelayLeg, callee: RelayLeg, answer: [UInt8], charge: @escaping CircuitCharge) {
    let callerReady = prepare(caller, sealing: answer, charge: charge)
    let calleeReady = prepare(callee, sealing: nil, charge: charge)
    let joined = callerReady.and(calleeReady).flatMap { frame, _ in
      StreamJoint.join(caller.channel, callee.channel).map { frame }
    }
    joined.whenSuccess { frame in
      if let frame { caller.channel.writeAndFlush(frame, promise: nil) }
    }
    joined.whenFailure { _ in
      caller.close()
      callee.close()
    }
  }

  private func prepare(
    _ leg: RelayLeg, sealing message: [UInt8]?, charge: @escaping CircuitCharge
  ) -> EventLoopFuture<ByteBuffer?> {
    let registry = services.registry
    return leg.channel.eventLoop.submit {
      try registry.becomeCircuit(leg.id)
      let frame = try leg.detach(sealing: message)
      let options = leg.channel.syncOptions
      try options?.setOption(.autoRead, value: false)
      try options?.setOption(.allowRemoteHalfClosure, value: true)
      try options?.setOption(.recvAllocator, value: Self.circuitReadAllocator)
      try options?.setOption(.writeBufferWaterMark, value: Self.circuitWriteWindow)
      leg.channel.enableKeepalive()
      try leg.channel.pipeline.syncOperations.addHandler(CircuitMeter(charge: charge))
      return frame
    }
  }
}
