import Gossip
import Leases
import NIOCore
import NodeCrypto
import Records
import Transport
import WorkerProtocol

/// Opens streams to the services of leases that this node has rented.
struct StreamOpener: Sendable {
  /// How long a provider may take to answer: its worker's time, and that of the way.
  static let answerSeconds = StreamServer.workerSeconds + 10

  let transport: Transport
  let routes: any LeaseLocator
  /// Asks providers that cannot be dialled to open the stream.
  let tickets: StreamTickets

  /// Connects to a service of a lease.
  ///
  /// - Parameters:
  ///   - lease: the lease's id, or its first digits.
  ///   - eventLoop: runs the channel; nil for any.
  /// - Returns: a channel of the service's bytes, as `Transport.openStream` describes it.
  func open(
    _ service: WorkerStream.Service, of lease: String, on eventLoop: (any EventLoop)? = nil
  ) async throws -> any Channel {
    var route = try await routes.route(to: lease)
    // The check's products look like a transfer, and no lease starts without them.
    if service == .check, route.paths?.carriesOnlyShells(to: route.node) == true { route.purpose = .link }
    var outcome = EntryOutcome.unreachable
    defer {
      if service == .ssh { routes.noteEntry(into: route.trade, outcome) }
    }
    let stream: any Channel
    do throws(StreamError) {
      stream = try await self.stream(along: route, on: eventLoop)
    } catch {
      let explained = await route.paths?.noteFailure(error, with: route.node) ?? error
      outcome = EntryOutcome(explained)
      throw explained
    }
    route.paths?.noteStream(with: route.node)
    do {
      try await stream.writeMessage(StreamOpening.lease(route.trade, service: service.rawValue).encoded())
      let answer = try StreamAnswer(
        decoding: await stream.message(maximum: StreamAnswer.maximumBytes, within: Self.answerSeconds))
      outcome = answer.refusal == nil ? .succeeded : .refused
      if answer.refusal == WorkerAnswer.filesGone { outcome = .filesGone }
      if let reason = answer.refusal { throw StreamError.refused(reason) }
      return stream
    } catch {
      stream.close(promise: nil)
      throw error
    }
  }

  /// Dials the provider, or asks it to open the stream. If the two have a direct link, relays are left to the provider,
  /// which tries them only after it has dialled this node.
  private func stream(along route: LeaseRoute, on eventLoop: (any EventLoop)?) async throws(StreamError) -> any Channel
  {
    var own = route
    if route.isLinkedDirectly { own.paths = nil }
    do throws(StreamError) {
      return try await transport.openStream(to: own, on: eventLoop)
    } catch {
      return try await calledStream(from: route.node, after: error)
    }
  }

  private func calledStream(from provider: NodeID, after failure: StreamError) async throws(StreamError) -> any Channel
  {
    if case .notRelayed = failure {
      // The provider will be refused too. That is how it learns of the trouble, but nobody has to wait for it.
      Task { try? await tickets.request(from: provider)?.close() }
      throw failure
    }
    do {
      if let called = try await tickets.request(from: provider) { return called }
    } catch {
      let reasons = if case .unreachable(let reasons) = failure { reasons } else { ["\(failure)"] }
      throw .unreachable(reasons + ["when asked to connect back, \(error)"])
    }
    throw failure
  }
}

extension EntryOutcome {
  /// Any error but a failure to open a stream means that the provider's node was reached.
  init(_ error: any Error) {
    switch error as? StreamError {
    case .noPath?, .notRelayed?: self = .noPath
    case .unreachable?: self = .unreachable
    default: self = .refused
    }
  }
}

extension Transport {
  /// How many of a node's addresses are tried: each may take as long as a dial may.
  private static let triedAddresses = 4

  /// Opens a stream to a node at the first of its addresses that answers, or else with a relay's help.
  func openStream(to route: LeaseRoute, on eventLoop: (any EventLoop)? = nil) async throws(StreamError) -> any Channel {
    var reasons: [String] = []
    for address in route.addresses.prefix(Self.triedAddresses) {
      do throws(TransportError) {
        return try await openStream(
          host: address.host, port: Int(address.port), expecting: route.node, on: eventLoop)
      } catch {
        reasons.append(error.description)
      }
    }
    guard let paths = route.paths else { throw .unreachable(reasons) }
    do {
      return try await paths.openStream(to: route.node, for: route.purpose, punches: !route.isCallBack, on: eventLoop)
    } catch {
      guard case .unreachable(let further) = error else { throw error }
      throw .unreachable(reasons + further)
    }
  }
}
