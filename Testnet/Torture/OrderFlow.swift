import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import Synchronization

/// Places orders on all nodes of a market through the API until it is stopped.
final class OrderFlow: Sendable {
  /// The class that is traded.
  static let gpuClass = "h100-sxm-80g"
  private static let hourMilliseconds: TimeSpan = 3_600_000
  private static let runMilliseconds: TimeSpan = 600_000
  /// How long an order stays in the book when nobody takes it.
  private static let restMilliseconds: TimeSpan = 20_000
  /// The pause between two orders on a node.
  private static let pauseMilliseconds: ClosedRange<TimeSpan> = 40...200

  /// The most orders on each node in one cycle, more than a cycle needs on an idle machine. On a busy one the limit
  /// keeps the market from growing while a node starts, which would make each following start slower.
  static let ordersPerCycle = 15

  private struct Counts {
    var answered: [Int: Set<OrderID>] = [:]
    var left: [Int: Int] = [:]
    var tasks: [Task<Void, Never>] = []
  }

  private let counts = Mutex(Counts())

  /// Starts to place orders on `members`.
  func start(on members: [Member], seed: UInt64) {
    let tasks = members.map { member in
      Task {
        var generator = SplitMix64(seed: seed &+ UInt64(member.number))
        while !Task.isCancelled {
          let order = Self.order(sells: member.number <= members.count / 2, using: &generator)
          // A node that is down or refuses the order gets the next one after the same pause.
          if self.takeOne(of: member), let placed = try? await member.client.place(order) {
            self.counts.withLock { _ = $0.answered[member.number, default: []].insert(placed.id) }
          }
          let pause = TimeSpan.random(in: Self.pauseMilliseconds, using: &generator)
          try? await Task.sleep(for: .milliseconds(pause))
        }
      }
    }
    counts.withLock { $0.tasks = tasks }
  }

  /// Allows each node the orders of one more cycle.
  func goOn() { counts.withLock { $0.left = [:] } }

  private func takeOne(of member: Member) -> Bool {
    counts.withLock { counts in
      let left = counts.left[member.number] ?? Self.ordersPerCycle
      counts.left[member.number] = max(0, left - 1)
      return left > 0
    }
  }

  /// Stops placing orders, and waits for the answers to those under way.
  func stop() async {
    let tasks = counts.withLock { $0.tasks }
    for task in tasks { task.cancel() }
    for task in tasks { await task.value }
  }

  /// The orders that `member` has confirmed.
  func answered(by member: Member) -> Set<OrderID> { counts.withLock { $0.answered[member.number] ?? [] } }

  /// An order that can trade with the others. One in five is on the node's less usual side, so that each node is
  /// sometimes the maker and sometimes the taker. One bid in three may be filled from several offers at once.
  static func order(sells: Bool, using generator: inout SplitMix64) -> OrderRequest {
    let isOffer = sells != (Int.random(in: 0..<5, using: &generator) == 0)
    let cents = Int64.random(in: 100...200, using: &generator)
    let now = Timestamp(Date())
    var request = OrderRequest(
      side: isOffer ? .offer : .bid, gpuClasses: [gpuClass], gpus: Int64.random(in: 1...4, using: &generator),
      priceMicros: (isOffer ? cents : cents + 40) * 10_000)
    if isOffer {
      request.durationMs = hourMilliseconds
    } else {
      request.durationMs = runMilliseconds
      request.withinMs = hourMilliseconds
    }
    switch Int.random(in: 0..<(isOffer ? 1 : 3), using: &generator) {
    case 1:
      request.gpus += 4
      request.split = true
      request.allOrNone = Bool.random(using: &generator)
      request.expiryMs = now + restMilliseconds
    case 2: request.timeInForce = "ioc"
    default: request.expiryMs = now + restMilliseconds
    }
    return request
  }
}
