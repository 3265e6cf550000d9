import Leases
import Logging
import NIOCore
import NIOPosix
import NodeCrypto
import Records
import Transport
import WorkerProtocol

/// Serves the streams that renters open: from the renter's node to this machine's worker.
///
/// A stream begins with a ``StreamOpening``, which is answered with a ``StreamAnswer`` once the gate has let the renter in
/// and the worker has the service. From then on the bytes pass without a look at them.
struct StreamServer: Sendable {
  /// How long a renter may take to say what it wants.
  static let openingSeconds: Int64 = 10
  /// How long the worker may take to find the service.
  static let workerSeconds: Int64 = 20

  let gate: any LeaseGate
  /// The path of the worker's socket; nil when this machine has no worker.
  let workerSocket: String?
  /// The streams that this node has asked others to open.
  let tickets: StreamTickets
  /// Answers nodes that are joining; nil refuses them.
  var networkFile: NetworkFileServer?
  let logger: Logger

  /// Takes a stream that a node has opened, see `TransportDelegate`. Returns at once.
  func accept(_ stream: any Channel, from node: NodeID) {
    Task {
      do {
        switch try await Self.opening(on: stream) {
        case .lease(let trade, let service): try await serve(service, of: trade, on: stream, to: node)
        case .ticket(let ticket): tickets.arrived(stream, from: node, with: ticket)
        case .networkFile:
          guard let networkFile else { throw StreamError.refused("this node does not serve its network file") }
          try await networkFile.serve(on: stream)
        }
      } catch {
        await refuse(stream, to: node, error)
      }
    }
  }

  /// Opens a stream that a renter has asked for because it cannot reach this node, and serves it.
  ///
  /// - Parameter route: where the renter's node listens.
  /// - Throws: if no stream could be opened.
  func call(_ node: NodeID, at route: LeaseRoute, ticket: StreamTicket, transport: Transport) async throws(StreamError)
  {
    let stream = try await transport.openStream(to: route)
    do {
      try await stream.writeMessage(StreamOpening.ticket(ticket).encoded())
      guard case .lease(let trade, let service) = try await Self.opening(on: stream) else {
        throw StreamError.unreadable("a ticket instead of a lease")
      }
      try await serve(service, of: trade, on: stream, to: node)
    } catch {
      await refuse(stream, to: node, error)
    }
  }

  private static func opening(on stream: any Channel) async throws -> StreamOpening {
    let message = try await stream.message(maximum: StreamOpening.maximumBytes, within: openingSeconds)
    do {
      return try StreamOpening(decoding: message)
    } catch {
      throw StreamError.unreadable("\(error)")
    }
  }

  private func serve(_ name: String, of trade: TradeID, on stream: any Channel, to node: NodeID) async throws {
    await gate.noteStream(from: node, to: trade)
    let worker = try await service(name, of: trade, for: node, on: stream.eventLoop)
    do {
      try await stream.writeMessage(StreamAnswer().encoded())
      try await StreamJoint.join(stream, worker).get()
    } catch {
      stream.close(promise: nil)
      worker.close(promise: nil)
    }
  }

  /// Says why, unless the other node has gone.
  private func refuse(_ stream: any Channel, to node: NodeID, _ error: any Error) async {
    logger.debug("a stream was refused", metadata: ["node": "\(node.short())", "why": "\(error)"])
    do {
      try await stream.writeMessage(StreamAnswer(refusal: "\(error)").encoded())
      try await stream.finish()
    } catch {
      stream.close(promise: nil)
    }
  }

  /// The worker's end of a service, behind its answer.
  func service(
    _ name: String, of trade: TradeID, for node: NodeID, on eventLoop: any EventLoop
  ) async throws(StreamError) -> any Channel {
    guard let service = WorkerStream.Service(rawValue: name) else {
      let known = WorkerStream.Service.allCases.map(\.rawValue).joined(separator: ", ")
      throw .refused("no service is called \(name); there are \(known)")
    }
    if let reason = await gate.admit(trade, service, for: node) { throw .refused(reason) }
    guard let workerSocket else { throw .noWorker("there is none") }
    let worker: any Channel
    do {
      worker = try await ClientBootstrap(group: eventLoop)
        .connectTimeout(.seconds(Self.workerSeconds))
        .localStream()
        .connect(unixDomainSocketPath: workerSocket).get()
    } catch {
      throw .noWorker("nobody listens at its socket")
    }
    let answer: WorkerAnswer
    do {
      let greeting = WorkerGreeting.stream(WorkerStream(lease: WorkerLeaseID(trade), service: service))
      answer = try await worker.line(WorkerAnswer.self, within: Self.workerSeconds, after: greeting)
    } catch {
      worker.close(promise: nil)
      throw .noWorker("\(error)")
    }
    guard let reason = answer.error else { return worker }
    worker.close(promise: nil)
    throw .refused(reason)
  }
}
