import Foundation
import NodeAPI
import NodeClient
import Testing
import WorkerProtocol

extension NodeProcessTests {
  @Suite("A machine in trouble", .timeLimit(.minutes(5)))
  struct MachineTroubleTests {
    private static let settings = """
      standing: [{gpus: 1, price: 5}]
      notify: 'printf "%s\\n" "$NOTICE_KIND $NOTICE_STATE $NOTICE_MESSAGE" >> told; cat >> told.json'
      """

    private func orders(of node: TestNode, _ state: OrderDocument.State) async throws -> [OrderDocument] {
      try await node.client.call(API.orders).filter { $0.state == state }.sorted { $0.priceMicros < $1.priceMicros }
    }

    private func told(_ node: TestNode) throws -> [Substring] {
      try String(contentsOfFile: node.file("told"), encoding: .utf8).split(separator: "\n")
    }

    @Test("it stops selling, tells its owner, and sells again after a repair and a crash of the node")
    func brokenAndRepaired() async throws {
      try await TestMarket.with { market in
        let node = try market.node("provider")
        try node.configure(Self.settings)
        let options = ["--worker", market.directory.file("worker.sock")]
        let worker = try await ScriptedWorker(path: options[1])
        defer { worker.stop() }
        let id = try await node.start(options: options).node
        var ready = MachineStatus(.ready)
        ready.driver = "580.65.06"

        async let first: OrderDocument = node.document("offer", "1 h100-sxm-80g at 2 for 1h")
        try await eventually("the node has greeted") { worker.nodeIDs == [id] }
        try worker.report(ready)
        let kept = try await first
        #expect(kept.attributes?.driver == "580.65.06" && kept.attributes?.probed == ["driver"])
        let unwanted: OrderDocument = try await node.document("offer", "1 h100-sxm-80g at 3 from +2h for 1h")
        try await eventually("the standing offer is placed") { try await orders(of: node, .open).count == 3 }

        let cause = "$(touch injected) is missing"
        try worker.report(MachineStatus(.broken(cause: cause, fix: "apt install it")))
        try await eventually("nothing is on sale") { try await orders(of: node, .open).isEmpty }
        #expect(try await orders(of: node, .suspended).map(\.id) == [kept.id, unwanted.id])
        #expect(try await node.command("offer", "1 h100-sxm-80g at 2 for 1h").error.contains("Fix: apt install it"))
        try await eventually("the owner is told") { try told(node).first?.contains(cause) == true }
        #expect(try await node.client.call(API.status).trouble?.contains(cause) == true && node.log.contains(cause))
        #expect(!FileManager.default.fileExists(atPath: node.file("injected")))
        #expect(try await node.client.call(API.cancelOrder, unwanted.id).state == .cancelled)
        let journal = try Data(contentsOf: URL(fileURLWithPath: node.file("suspended.json")))

        try await node.kill()
        try worker.report(ready)
        try await node.start(options: options)
        let resumed = try await eventually("both offers are back") { () -> [OrderDocument]? in
          let open = try await orders(of: node, .open)
          return open.map(\.priceMicros) == [2_000_000, 5_000_000] ? open : nil
        }
        #expect(resumed[0].endMs == kept.endMs && resumed.allSatisfy { $0.attributes == kept.attributes })
        #expect(try await node.client.call(API.orders, query: ["state": "open"]).map(\.id) == resumed.map(\.id))
        try await eventually("the recovery is told") { try told(node).last?.hasPrefix("machine_down resolved") == true }
        #expect(try await node.client.call(API.status).trouble == nil)

        // As after a crash between placing the replacement and recording it.
        try await node.kill()
        try journal.write(to: URL(fileURLWithPath: node.file("suspended.json")))
        try await node.start(options: options)
        try await eventually("the worker has reported") {
          try await node.client.call(API.standing).classes.first?.gpus == 2
        }
        // A change of the standing offers returns after a full round of planning.
        #expect(try await node.command("standing", "power", "0.30").isSuccess)
        #expect(try await orders(of: node, .open).map(\.id) == resumed.map(\.id))
        #expect(try await orders(of: node, .suspended).isEmpty)

        #expect(try await node.command("notify", "test").isSuccess)
        let lines = try String(contentsOfFile: node.file("told.json"), encoding: .utf8).split(separator: "\n")
        #expect(try NodeJSON.decode(NoticeDocument.self, from: #require(lines.last).utf8).kind == "test")
        try node.configure("notify: 'echo no route >&2; exit 1'")
        node.send(SIGHUP)
        try await eventually("the new command fails") {
          try await node.command("notify", "test").error.contains("no route")
        }
        #expect(try await node.client.call(API.status).trouble?.contains("The notify command failed") == true)
      }
    }
  }
}
