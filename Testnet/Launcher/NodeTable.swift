import Foundation
import NodeAPI
import NodeConsole

/// Every node of the testnet at one moment, as `nodes` shows it.
struct NodeTable: Sendable {
  private struct Row: Sendable {
    let node: TestnetNode
    let isCutOff: Bool
    /// Nil for a node that does not answer.
    let status: StatusDocument?
  }

  private static let digestLength: Int = 10
  private static let largestFullMesh: Int = 9

  private let rows: [Row]

  init(of fleet: Fleet) async {
    let side = fleet.partition.side
    let rows = await withTaskGroup(of: Row.self) { group in
      for node in fleet.nodes {
        group.addTask {
          Row(node: node, isCutOff: side.contains(node.number), status: try? await node.client.call(API.status))
        }
      }
      return await group.reduce(into: [Row]()) { $0.append($1) }
    }
    self.rows = rows.sorted { $0.node.number < $1.node.number }
  }

  /// Waits until the table fulfils a condition, and returns the last one even if it does not.
  static func of(_ fleet: Fleet, within limit: Duration, once isReady: (NodeTable) -> Bool) async throws -> NodeTable {
    let deadline = ContinuousClock.now + limit
    while true {
      let table = await NodeTable(of: fleet)
      if isReady(table) || ContinuousClock.now >= deadline { return table }
      try await Task.sleep(for: .milliseconds(250))
    }
  }

  private var bookCount: Int { Set(rows.compactMap(\.status?.bookDigest)).count }

  /// Whether the nodes on each side of the cut, or all without one, have peers and one book.
  var isSettled: Bool {
    Dictionary(grouping: rows, by: \.isCutOff).values.allSatisfy { side in
      let statuses = side.compactMap(\.status)
      let areConnected = statuses.count < 2 || statuses.allSatisfy { $0.peers > 0 && $0.catchUp == nil }
      return areConnected && Set(statuses.map(\.bookDigest)).count <= 1
    }
  }

  /// Whether the running nodes all link to each other, or are too many to do so.
  var hasAllLinks: Bool {
    let statuses = rows.compactMap(\.status)
    return statuses.count > Self.largestFullMesh || statuses.allSatisfy { $0.peers >= statuses.count - 1 }
  }

  var text: String {
    var table = TextTable([
      "NODE", "ID", "ROLE", "STATE", .init("PEERS", .right), .init("ORDERS", .right), .init("TRADES", .right), "BOOK",
    ])
    for row in rows {
      let status = row.status
      let state = status?.state.rawValue ?? "stopped"
      let figures = [status?.peers, status?.orders, status?.trades].map { TextTable.Cell($0.map(String.init) ?? "-") }
      let digest = status?.bookDigest.map { String($0.prefix(Self.digestLength)) } ?? "-"
      let heading: [TextTable.Cell] = [
        .init(row.node.name, .bold), .init(IdentifierPrefix.short(row.node.id), .cyan), .init(row.node.role.rawValue),
        .init(row.isCutOff && status?.state == .running ? "cut off" : state),
      ]
      table.append(heading + figures + [.init(digest)])
    }
    let verdict =
      switch bookCount {
      case 0: "No node is running."
      case 1: "All running nodes have the same book."
      default: "The running nodes have \(bookCount) different books."
      }
    return table.render(colours: Self.showsColours) + "\n" + verdict
  }

  private static var showsColours: Bool { ProcessInfo.processInfo.environment["NO_COLOR"] == nil }
}
