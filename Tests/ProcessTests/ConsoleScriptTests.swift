import NodeAPI
import NodeCrypto
import Testing

extension NodeProcessTests {
  @Suite("A script piped into the console", .serialized, .sharedMarket, .timeLimit(.minutes(5)))
  struct ConsoleScriptTests {
    private let node: TestNode

    init() throws { node = try #require(SharedMarket.current).first }

    @Test("a script without errors runs to its end with exit status 0; comments and empty lines do nothing")
    func clean() async throws {
      let result = try await node.command(
        "console", "--json",
        input: """
          # what we have
          offer 4 h100-sxm-80g at 2.00 for 1h in EU-FR

            # and what we want
          bid 2 a100-sxm-80g at 1.10 for 30m
          orders
          """)
      #expect(result.isSuccess, "\(result)")
      // With --json each command prints one document on one line.
      let lines = result.output.split(separator: "\n")
      try #require(lines.count == 3)
      let offer = try NodeJSON.decode(OrderDocument.self, from: lines[0].utf8)
      let bid = try NodeJSON.decode(OrderDocument.self, from: lines[1].utf8)
      let orders = try NodeJSON.decode([OrderDocument].self, from: lines[2].utf8)
      #expect(offer.gpus == 4 && offer.attributes?.region == "EU-FR")
      #expect(bid.gpus == 2 && bid.durationMs == 1_800_000)
      #expect(Set(orders.map(\.id)).isSuperset(of: [offer.id, bid.id]))
    }

    @Test("a line that fails is reported with its number, the rest is run, and the exit status is 1")
    func errors() async throws {
      let result = try await node.command(
        "console", "--json",
        input: """
          ofer 4 h100-sxm-80g at 2.00 for 1h
          # a comment counts as a line
          offer 4 h100-sxm-80 at 2.00 for 1h
          offer 4 h100-sxm-80g at 2.00 for 1h
          cancel zzzz
          cancel 00000000000000000000
          why 0000
          """)
      #expect(result.exit == .status(1))
      #expect(
        result.errors == """
          line 1: error: "ofer" is not a command; did you mean offer? Run `help` to list the commands.
          line 3: error: unknown GPU class "h100-sxm-80"; did you mean h100-sxm-80g? Run `classes` to list them.
          line 5: error: the order's id is "zzzz"; allowed: 64 hexadecimal digits, or at least the first 4
          line 6: error: no order starts with 00000000000000000000; `orders` lists your orders and `book` lists everyone's
          line 7: error: no order starts with 0000; `orders` lists your orders and `book` lists everyone's

          """)
      let lines = result.output.split(separator: "\n")
      try #require(lines.count == 6)
      let problem = try NodeJSON.decode(ProblemDocument.self, from: lines[1].utf8)
      #expect(problem.type == "urn:p2pnode:bad-command")
      #expect(try NodeJSON.decode(OrderDocument.self, from: lines[2].utf8).state == .open)
    }

    @Test("the same GPUs offered twice are placed with a warning, and the answer says how many are on offer now")
    func offeredTwice() async throws {
      let line = "offer 2 a100-sxm-80g at 2.00 for 1h from +48h\n"
      #expect(try await node.command("console", input: line).isSuccess)
      let second = try await node.command("console", input: line)
      #expect(second.exit == .status(0))
      #expect(second.output.hasSuffix("; you now have 4 x a100-sxm-80g on offer for that time\n"), "\(second)")
      #expect(second.error.contains("line 1: warning: With this offer, 4 GPUs of a100-sxm-80g are on offer"))
    }

    @Test("an order is cancelled by the first digits of its id")
    func cancelByPrefix() async throws {
      let order = try await node.client.place(.offer(gpus: 1, priceMicros: 9_000_000))
      let result = try await node.command("console", "--json", input: "cancel \(order.id.short(10).uppercased())\n")
      #expect(result.isSuccess, "\(result)")
      let cancelled = try NodeJSON.decode(OrderDocument.self, from: result.output.utf8)
      #expect(cancelled.id == order.id && cancelled.state == .cancelled)
      let again = try await node.command("console", input: "cancel \(order.id)\n")
      #expect(
        again
          == .failure("line 1: error: order \(order.id) is not one of this node's open orders; `orders` lists them"))
    }

    @Test("for a mistyped command the nearest one is suggested, on the command line too")
    func nearestCommand() async throws {
      let result = try await NodeBinary.run(["ofer", "8", "h100-sxm-80g"])
      #expect(result.exit == .status(64))
      #expect(
        result.error
          == "error: \"ofer\" is not a command; did you mean offer? p2pnode help all lists the commands\n")
      #expect(try await NodeBinary.run(["help", "offer"]).exit == .status(0))
    }

    @Test(
      "--json prints an error as a document",
      arguments: [
        ["workspace", "missing"], ["job", "ffff"], ["rent", "nonsense", "--dry-run"], ["jobs", "--nonsense"],
      ])
    func errorsAsJSON(words: [String]) async throws {
      let result = try await NodeBinary.run(words + ["--json", "--data", node.directory])
      let problem = try NodeJSON.decode(ProblemDocument.self, from: Array(result.output.utf8))
      #expect(!result.isSuccess && result.error.contains(problem.detail), "\(result)")
    }

    @Test("a script is told what to type for a command of the shell, and never runs the shell")
    func shellCommands() async throws {
      let result = try await node.command("console", input: "rent 4090\n!echo ran\n")
      #expect(result.exit == .status(1) && result.output.isEmpty, "\(result)")
      #expect(result.error.contains("p2pnode rent --data \(node.directory) 4090"), "\(result)")
    }

    @Test("a bid without a price is not guessed in a script, and cancel all leaves no order open")
    func cancelAll() async throws {
      let orders = "bid 1 l4 at 0.01 for 1h\nbid 2 l4 at 0.02 for 1h\nbid 1 l4\ncancel all\n"
      let result = try await node.command("console", input: orders)
      #expect(result.errors.contains("line 3: error: bid needs \"at PRICE\""), "\(result)")
      #expect(result.output.ranges(of: "cancelled").count >= 2, "\(result)")
      #expect(try await node.client.call(API.orders).allSatisfy { $0.state != .open })
    }

    @Test("quit ends the script, whatever follows")
    func quit() async throws {
      let result = try await node.command("console", input: "quit\nnonsense\n")
      #expect(result == FinishedCommand(exit: .status(0), output: "", error: ""))
    }
  }
}
