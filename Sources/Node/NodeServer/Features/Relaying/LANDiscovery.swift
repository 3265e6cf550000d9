import Gossip
import Logging
import NIOCore
import NIOPosix
import NodeCrypto
import NodeFiles

/// Finds a provider on this machine's LAN by a UDP broadcast.
///
/// Only the sender of an answer is dialled. No peer ever names a local address, so none can scan the LAN.
struct LANDiscovery: Sendable {
  private static let port: Int = Int(Invitation.defaultPort)
  private static let timeout: TimeAmount = .milliseconds(200)

  private let network: NetworkID
  private let own: NodeID
  /// Nil unless this node is a provider that accepts peers on all interfaces.
  private let ownPort: UInt16?
  private let logger: Logger

  init(_ context: NodeContext) {
    network = context.node.genesis.networkID
    own = context.node.own
    logger = context.logger
    let answers = context.settings.worker != nil && ["0.0.0.0", "::"].contains(context.listening.host)
    ownPort = answers ? UInt16(exactly: context.listening.port) : nil
  }

  /// Answers the queries for this node, until the channel is closed.
  func startAnswering() async -> (any Channel)? {
    guard let ownPort else { return nil }
    return await bind(to: Self.port) { [ownQuery = query(for: own)] datagram, channel in
      guard datagram.data == ownQuery else { return }
      let answer = AddressedEnvelope(remoteAddress: datagram.remoteAddress, data: ByteBuffer(integer: ownPort))
      channel.writeAndFlush(answer, promise: nil)
    }
  }

  /// Nil if the node does not answer.
  func address(of node: NodeID) async -> PeerAddress? {
    let devices = (try? System.enumerateDevices()) ?? []
    let broadcasts = devices.filter { $0.address?.isPrivate == true }.compactMap(\.broadcastAddress)
    guard !broadcasts.isEmpty else { return nil }
    let (answers, continuation) = AsyncStream<PeerAddress>.makeStream()
    let channel = await bind(to: 0) { datagram, _ in
      var data = datagram.data
      guard let host = datagram.remoteAddress.ipAddress, let port: UInt16 = data.readInteger() else { return }
      continuation.yield(PeerAddress(host: host, port: port))
    }
    guard let channel else { return nil }
    defer { channel.close(promise: nil) }
    // An interface that has no broadcast address of its own reports its host address, or none at all.
    let everyone = try? SocketAddress(ipAddress: "255.255.255.255", port: 0)
    for case var destination? in broadcasts + [everyone] {
      destination.port = Self.port
      channel.writeAndFlush(AddressedEnvelope(remoteAddress: destination, data: query(for: node)), promise: nil)
    }
    channel.eventLoop.scheduleTask(in: Self.timeout) { continuation.finish() }
    for await answer in answers { return answer }
    return nil
  }

  private func query(for node: NodeID) -> ByteBuffer {
    let digest: Digest = Blake2b.hash(network.bytes + node.bytes)
    return ByteBuffer(bytes: digest.bytes)
  }

  private func bind(to port: Int, receive: @escaping LocalDatagrams.Receiver) async -> (any Channel)? {
    do {
      return try await DatagramBootstrap(group: MultiThreadedEventLoopGroup.singleton)
        // All nodes of a machine share the well-known port.
        .channelOption(.socketOption(.so_reuseaddr), value: port == 0 ? 0 : 1)
        .channelOption(.socketOption(.so_broadcast), value: 1)
        .channelInitializer { $0.pipeline.addHandler(LocalDatagrams(receive)) }
        .bind(host: "0.0.0.0", port: port).get()
    } catch {
      logger.notice("cannot find nodes on the LAN", metadata: ["why": "\(error)"])
      return nil
    }
  }
}

/// Passes on the datagrams that come from private addresses.
private final class LocalDatagrams: ChannelInboundHandler, Sendable {
  typealias InboundIn = AddressedEnvelope<ByteBuffer>
  typealias Receiver = @Sendable (InboundIn, any Channel) -> Void

  private let receive: Receiver

  init(_ receive: @escaping Receiver) { self.receive = receive }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let datagram = unwrapInboundIn(data)
    if datagram.remoteAddress.isPrivate { receive(datagram, context.channel) }
  }
}

extension SocketAddress {
  fileprivate var isPrivate: Bool { ipAddress.map { PeerAddress(host: $0, port: 1).scope } == .privateNetwork }
}
