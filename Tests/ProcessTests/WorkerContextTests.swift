import Foundation
import Market
import NodeAPI
import Testing

extension NodeProcessTests {
  /// What a node makes of the machine and the files that it finds.
  @Suite("What a node finds around it", .serialized, .timeLimit(.minutes(5)))
  struct SurroundingsTests {
    @Test("12:00 is local time, in each form of TZ that the C library takes")
    func timeZones() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        let zones = [
          "Europe/Berlin", ":Europe/Berlin", "/usr/share/zoneinfo/Europe/Berlin", "CET-1CEST,M3.5.0,M10.5.0/3",
          "<+03>-3", "UTC-5",
        ]
        for zone in zones {
          let quoted = try await NodeBinary.run(
            [
              "quote", "1", "h100-sxm-80g", "from", "tomorrow", "12:00", "for", "1h", "--json", "--data",
              node.directory,
            ],
            environment: ["TZ": zone])
          let start = try NodeJSON.decode(QuoteDocument.self, from: quoted.output.utf8).startMs
          let shown = try await FinishedCommand.run(
            "/bin/date", ["-d", "@\(start.seconds)", "+%H:%M"], environment: ["TZ": zone])
          #expect(shown.output == "12:00\n", "TZ=\(zone)")
        }
      }
    }

    @Test("a node whose network file has other bytes says that its peer is in another network, and which its own is")
    func otherNetwork() async throws {
      // Only in the first format does the id depend on the bytes.
      try await TestMarket.with(format: .v1) { market in
        let node = try market.node("node")
        try await node.start()
        let stranger = market.uncreatedNode("stranger")
        let text = try String(contentsOfFile: market.networkFile, encoding: .utf8)
        let file = try market.directory.write(text.replacing("\n", with: "\r\n").utf8, to: "windows.json")
        let made = try await NodeBinary.run(
          ["init", "--network", file, "--data", stranger.directory], environment: TestNode.environment)
        #expect(made.exit == .status(0) && made.error.contains("Windows line endings"), "\(made)")

        try stranger.launch(peers: [try await node.address()])
        try await eventually("the node says why it is alone") {
          try await stranger.command("peers").output.contains("it belongs to a different market")
        }
        let status = try await stranger.client.call(API.status)
        #expect(status.unreached?.count == 1 && made.output.contains(status.network))
      }
    }
  }
}
