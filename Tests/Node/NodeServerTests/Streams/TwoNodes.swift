import Foundation
import Gossip
import Leases
import Logging
import NIOCore
import NIOPosix
import NodeAPI
import NodeClient
import NodeCrypto
import Synchronization
import Testing
import Transport
import WorkerProtocol

@testable import NodeServer

/// How a renter's node gets a stream to the provider's.
enum Way: CaseIterable {
  /// It dials the provider.
  case dials
  /// It knows no address of the provider, and asks it to dial.
  case isCalled
  /// It can do neither.
  case none
}

/// A transport whose streams a `StreamServer` takes.
struct StreamNode {
  final class Delegate: TransportDelegate {
    let server = Mutex<StreamServer?>(nil)

    func accepted(_ stream: any Channel, from node: NodeID) { server.withLock { $0 }?.accept(stream, from: node) }
    func connected(_ connection: Connection) {}
    func received(_ message: ByteBuffer, from connection: Connection) {}
    func writable(_ connection: Connection) {}
    func disconnected(_ connection: Connection, reason: DisconnectReason) {}
    func handshakeFailed(_ failure: HandshakeFailure) {}
  }

  let id: NodeID
  let transport: Transport
  let address: PeerAddress
  private let delegate = Delegate()

  init(seed: UInt8, network: NetworkID = NetworkID(word0: 1, word1: 0, word2: 0, word3: 0)) async throws {
    let identity = Identity(seed: [UInt8](repeating: seed, count: Identity.seedByteCount))
    id = identity.nodeID
    transport = Transport(
      identity: identity, network: network,
      eventLoopGroup: MultiThreadedEventLoopGroup.singleton, logger: quietLogger, delegate: delegate)
    let port = try await transport.listen(host: "127.0.0.1", port: 0).port
    address = PeerAddress(host: "127.0.0.1", port: UInt16(port))
  }

  /// Begins to serve streams.
  func serve(_ server: StreamServer) { delegate.server.withLock { $0 = server } }
}

private let quietLogger = Logger(label: "test", factory: { _ in SwiftLogNoOpLogHandler() })

/// A renter's node with the socket for programs, and a provider's with the place for a worker's socket.
struct TwoNodes {
  /// The lease that the renter has.
  static let lease = TradeID(word0: 0x52c1, word1: 2, word2: 3, word3: 4)

  let renter: StreamNode
  let provider: StreamNode
  let directory: String
  private let socket: any Channel

  /// The path of the worker's socket.
  var workerSocket: String { directory + "/worker.sock" }

  /// - Parameter refusal: why the provider does not let the renter in.
  init(_ way: Way = .dials, refusal: String? = nil) async throws {
    directory = FileManager.default.temporaryDirectory.appendingPathComponent("streams-\(UUID().uuidString)").path
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: false)
    let (renter, provider) = (try await StreamNode(seed: 1), try await StreamNode(seed: 2))
    (self.renter, self.provider) = (renter, provider)

    let eventLoop = MultiThreadedEventLoopGroup.singleton.any()
    let gate = Gate(renter: renter.id, refusal: refusal)
    let server = StreamServer(
      gate: gate, workerSocket: directory + "/worker.sock",
      tickets: StreamTickets(eventLoop: eventLoop) { _, _ in false }, logger: quietLogger)
    provider.serve(server)

    let tickets = StreamTickets(eventLoop: eventLoop) { node, ticket in
      guard way == .isCalled, node == provider.id else { return false }
      let route = LeaseRoute(trade: Self.lease, node: renter.id, addresses: [renter.address])
      Task { try await server.call(renter.id, at: route, ticket: ticket, transport: provider.transport) }
      return true
    }
    renter.serve(StreamServer(gate: gate, workerSocket: nil, tickets: tickets, logger: quietLogger))
    let route = LeaseRoute(trade: Self.lease, node: provider.id, addresses: way == .dials ? [provider.address] : [])
    let opener = StreamOpener(transport: renter.transport, routes: Routes(route: route), tickets: tickets)
    socket = try await StreamSocket(
      path: NodeSocket.streamPath(inDataDirectory: directory), opener: opener, logger: quietLogger
    ).listen()
  }

  struct Gate: LeaseGate {
    let renter: NodeID
    let refusal: String?

    func noteStream(from node: NodeID, to lease: TradeID) async {}

    func admit(_ lease: TradeID, _ service: WorkerStream.Service, for node: NodeID) async -> String? {
      node == renter && lease == TwoNodes.lease ? refusal : "there is no such lease of yours"
    }
  }

  private struct Routes: LeaseLocator {
    let route: LeaseRoute

    func route(to lease: String) async throws -> LeaseRoute {
      guard route.trade.hex.hasPrefix(lease) else { throw StreamError.refused("no lease begins with \(lease)") }
      return route
    }

    func noteEntry(into lease: TradeID, _ outcome: EntryOutcome) {}
  }

  /// Runs a program that sends `input` to a service, and returns what the service has sent.
  func run(
    _ service: WorkerStream.Service, of lease: String = Self.lease.hex, input: [UInt8] = []
  ) async throws -> [UInt8] {
    let (source, target) = (file("input"), file("output"))
    try Data(input).write(to: source)
    try Data().write(to: target)
    let (reading, writing) = (try FileHandle(forReadingFrom: source), try FileHandle(forWritingTo: target))
    try await blocking {
      let socket = try LeaseStream.open(lease: lease, dataDirectory: directory, service: service)
      LeaseStream.copy(through: socket, input: reading.fileDescriptor, output: writing.fileDescriptor)
    }
    return Array(try Data(contentsOf: target))
  }

  /// Why a program gets no stream.
  func refusal(_ service: WorkerStream.Service = .ssh, of lease: String = Self.lease.hex) async throws -> String? {
    do {
      _ = try await run(service, of: lease)
      return nil
    } catch NodeClientError.noStream(_, let reason) {
      return reason
    }
  }

  private func file(_ name: String) -> URL { URL(fileURLWithPath: "\(directory)/\(name)-\(UUID().uuidString)") }

  /// Ends everything, and sees that no stream is left.
  func stop() async throws {
    try await socket.close()
    await renter.transport.shutdown()
    await provider.transport.shutdown()
    #expect(renter.transport.streamCount == 0 && provider.transport.streamCount == 0)
    try FileManager.default.removeItem(atPath: directory)
  }
}

/// Runs what blocks its thread.
func blocking<Result: Sendable>(_ body: @escaping @Sendable () throws -> Result) async throws -> Result {
  try await withCheckedThrowingContinuation { continuation in
    Thread.detachNewThread { continuation.resume(with: Swift.Result { try body() }) }
  }
}
