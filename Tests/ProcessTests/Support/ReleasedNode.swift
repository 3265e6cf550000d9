import Foundation
import Market
import NodeAPI
import NodeClient
import Testing

/// Today's node on a copy of a directory that a release wrote.
struct ReleasedNode {
  /// Runs a command without a network, so that a node cannot dial the peers, chain or wallet that its directory names.
  private static let offline = ["/usr/bin/unshare", "--user", "--map-root-user", "--net"]

  private struct ChangedAnswers: Error {
    let changes: [String]
  }

  let node: TestNode
  private let release: ReleasedFixtures
  private let market: TestMarket

  static func canRun() async throws -> Bool {
    try await FinishedCommand.run("/usr/bin/env", offline + ["true"]).isSuccess
  }

  /// Copies the directory `nodes/NAME`.
  init(_ name: String, of release: ReleasedFixtures, in market: TestMarket) async throws {
    let node = market.uncreatedNode(name)
    // Git does not keep permissions, and a node refuses files that others can read.
    let copy = ["-c", #"umask 077 && cp -r "$0" "$1""#, release.path("nodes/\(name)"), node.directory]
    try #require(try await FinishedCommand.run("/bin/sh", copy).isSuccess)
    self.node = node
    self.release = release
    self.market = market
  }

  /// Restores a node from one of the release's archives.
  init(_ name: String, restoring archive: String, of release: ReleasedFixtures, in market: TestMarket) async throws {
    let node = market.uncreatedNode(name)
    let words = ["restore", release.path(archive), "--no-start", "--data", node.directory]
    let restored = try await NodeBinary.run(words, environment: TestNode.environment)
    try #require(restored.isSuccess, "\(restored)")
    self.node = node
    self.release = release
    self.market = market
  }

  /// Starts the node with its clock at the release's ``ReleasedFixtures/restartTime``, or that much later.
  func launch(daysLater: Int64 = 0, hoursLater: Int64 = 0) throws {
    let time = release.restartTime + TimeSpan.day * daysLater + TimeSpan.hour * hoursLater
    let clock = try market.clockVariables(at: time).map { "\($0)=\($1)" }
    try node.launch(listen: "0.0.0.0:0", through: { Self.offline + ["env"] + clock + $0 })
  }

  /// Starts nodes on the loopback with one clock, for directories that name no other host. The others dial the first.
  static func launchTogether(_ nodes: [ReleasedNode], daysLater: Int64) async throws {
    let first = try #require(nodes.first)
    let clock = try first.market.clockVariables(at: first.release.restartTime + .day * daysLater).map {
      "\($0)=\($1)"
    }
    var peers: [String] = []
    for node in nodes.map(\.node) {
      try node.launch(peers: peers, through: { ["/usr/bin/env"] + clock + $0 })
      try await eventually("\(node.name) listens") { try await node.client.call(API.status).listen != nil }
      peers = [try await first.node.address()]
    }
  }

  /// Waits until the node gives the answers in `answers/NAME.json`, or in `answers/NAME-TOPIC.json`.
  func expectSameAnswers(about topic: String? = nil) async throws {
    let answers = try release.answers(topic.map { "\(node.name)-\($0)" } ?? node.name)
    try await eventually("\(node.name) answers as the release did") { () throws -> Bool in
      let changes = try answers.flatMap { route, released in
        try JSONValue(parsing: RawRequest.get(route, from: node).body).changes(since: released, at: route)
      }
      guard changes.isEmpty else { throw ChangedAnswers(changes: changes) }
      return true
    }
  }

  func expectSameInvoices() async throws {
    for invoice in try await node.client.call(API.salesInvoices) {
      for format in ["html", "xml"] {
        let printed = try await node.command("invoices", format, invoice.number).output
        #expect(try printed == release.text("printed/\(invoice.number).\(format)"))
      }
    }
  }
}
