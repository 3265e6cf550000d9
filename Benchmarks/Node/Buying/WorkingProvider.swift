import Market
import NodeAPI
import NodeClient
import NodeCrypto

/// A real node with a ``StandInWorker``.
struct WorkingProvider {
  let node: Subject
  private let worker: StandInWorker

  init(_ number: Int, gpus: Int, server: String, in laboratory: Laboratory) async throws {
    let socket = laboratory.path("worker\(number).sock")
    worker = try await StandInWorker(path: socket, gpus: gpus)
    node = try laboratory.subject("provider\(number)")
    try node.configure("worker: \(socket)")
    try await node.start(peers: [server])
  }

  /// - Returns: the id of an offer for the next twelve hours.
  @discardableResult
  func offer(gpus: Int, atMicros price: Int64) async throws -> String {
    var offer = OrderRequest(side: .offer, gpuClasses: [Laboratory.classes[0]], gpus: Int64(gpus), priceMicros: price)
    offer.durationMs = 12 * Milliseconds.hour
    return try await node.client.place(offer).id.hex
  }
}

extension Laboratory {
  /// Starts a node with a server's default room for members.
  func server() async throws -> (node: Subject, address: String) {
    let node = try subject("server")
    try node.configure("members: 2000")
    let address = try await node.start()
    return (node, address)
  }
}

extension Subject {
  /// Waits until it has caught up with so many open orders.
  func waitForOrders(_ count: Int) async throws {
    try await wait("it has \(count) orders", every: .milliseconds(100)) {
      $0.orders == count && $0.catchUp == nil ? () : nil
    }
  }
}
