import Market
import NodeAPI
import SampleDocuments
import Testing
import WorkerProtocol

@testable import ClientFixtures
@testable import CommandSupport
@testable import Commands
@testable import NodeClient
@testable import P2PNode
@testable import Renting

@Suite("Leases in the console")
struct LeaseCommandTests {
  private let node = FakeNode()

  private func interpreter(question: (@Sendable (String) async -> Bool)? = nil) -> CommandInterpreter {
    CommandInterpreter(
      client: node, format: .text(colours: false), calendar: LocalCalendar(timeZone: .gmt), answerTimeout: .seconds(60),
      pollInterval: .zero, question: question, clock: { noon }, login: { "ssh \($0.host)" })
  }

  private func give(_ leases: LeaseDocument...) { node.state.withLock { $0.leases = leases } }

  @Test("the list leaves out what is over, and shows what has failed until its window is over")
  func list() async {
    let past = LeaseDocument.sample(.ended) { ($0.host, $0.endMs) = ("lease-9999", noon) }
    give(past, LeaseDocument.sample(.failed))
    let short = await interpreter().run(line: "leases").output
    #expect(short.contains("abab") && !short.contains("9999"))
    #expect(await interpreter().run(line: "leases all").output.contains("9999"))
  }

  @Test("a change of the setup keeps the rest of it")
  func setup() async throws {
    give(
      LeaseDocument.sample(.ready) {
        $0.setup = LeaseSetupDocument(command: "ls", environment: ["A": "1"], keys: ["k"])
      })
    let result = await interpreter().run(line: "lease abab image debian:12 env B=2")
    #expect(result.isSuccess)
    #expect(
      node.state.withLock { $0.setups } == [
        LeaseSetupDocument(image: "debian:12", command: "ls", environment: ["A": "1", "B": "2"], keys: ["k"])
      ])
  }

  @Test("a port is added without a question, and a change that stops programs asks first")
  func changes() async {
    var setup = LeaseSetupDocument(command: "serve")
    setup.tool = LeaseTool(ports: [11434])
    give(LeaseDocument.sample(.ready) { ($0.setup, $0.readyMs) = (setup, 0) })
    let refusing = interpreter { _ in false }
    var results: [Bool] = []
    for change in ["port 6006", "env A=1", "image debian:12", (1...10).map { "port \($0)" }.joined(separator: " ")] {
      results.append(await refusing.run(line: "lease abab \(change)").isSuccess)
    }
    #expect(results == [true, false, false, false])
    #expect(node.state.withLock { $0.setups }.map(\.tool?.ports) == [[11434, 6006]])
  }

  @Test("a template sets image and command, unless the line states its own")
  func template() async {
    give(LeaseDocument.sample(.ready) { $0.setup = LeaseSetupDocument(command: "ls") })
    for words in ["jupyter", "PyTorch", "vllm command serve"] {
      _ = await interpreter().run(line: "lease abab template \(words)")
    }
    let setups = node.state.withLock { $0.setups }
    #expect(setups.map { $0.image?.split(separator: "/")[1] } == ["jupyter", "pytorch", "vllm"])
    #expect(setups.map { $0.command?.prefix(25) } == ["cd /workspace\njupyter lab", nil, "serve"])
    #expect(setups.map(\.tool?.ports) == [[8888], nil, [8000]])
  }

  @Test("a check that finds a problem fails, and the load is shown for each GPU")
  func looking() async {
    give(LeaseDocument.sample(.ready))
    let check = await interpreter().run(line: "lease abab check")
    #expect(!check.isSuccess && check.output.hasSuffix("1 GPUs; bought: 4"))
    #expect(await interpreter().run(line: "lease abab load").output.hasSuffix("GPU-1  87 %"))
  }

  @Test("a lease is ended only after a yes, where somebody can answer")
  func end() async {
    give(LeaseDocument.sample(.ready))
    #expect(!(await interpreter { _ in false }.run(line: "end abab")).isSuccess)
    #expect(!node.requests.contains { $0.hasPrefix("end") })
    #expect(await interpreter { $0.contains("End it?") }.run(line: "end abab it broke").output.contains("It broke"))
    give(LeaseDocument.sample(.ready))
    #expect(await interpreter().run(line: "end abab").isSuccess)
  }

  @Test("the question names the price of cancelling a booking, also where the provider bills by use")
  func endBooking() async {
    var lease = LeaseDocument.sample(.scheduled)
    lease.earlyEnd = .used
    lease.costMicros = 4_200_000
    let warning = "as you have held it for. Ending it costs 4.20 USD."
    lease.owesRest = false
    give(lease)
    #expect(await interpreter { $0.contains("You pay only for the time used") }.run(line: "end abab").isSuccess)

    var free = lease
    free.costMicros = 0
    give(free)
    #expect(await interpreter { $0.contains("Cancelling it now costs nothing.") }.run(line: "end abab").isSuccess)

    lease.owesRest = true
    give(lease)
    #expect(await interpreter { !$0.contains(warning) }.run(line: "end abab").failure == "The lease was not ended.")
    #expect(await interpreter().run(line: "end abab").warnings.first?.hasSuffix(warning) == true)

    lease.problem = "it has no GPU"
    give(lease)
    #expect(await interpreter { $0.contains("it will charge the rest") }.run(line: "end abab").isSuccess)
  }

  @Test("the log keeps its lines, and nothing in it moves the cursor")
  func log() async {
    give(LeaseDocument.sample(.ready))
    #expect(await interpreter().run(line: "lease abab log").output == "epoch  1\n\u{FFFD}[31mred")
  }

  @Test("who has bought is told how to use it")
  func bought() async {
    give(LeaseDocument.sample(.scheduled))
    node.state.withLock { $0.sells = true }
    let lines = await interpreter().run(line: "bid 4 h100-sxm-80g at 2.40 for 3h").output.split(separator: "\n")
    #expect(lines.last?.hasPrefix("bought 4 x h100-sxm-80g") == true)
    #expect(lines.last?.hasSuffix("trade ababababab. Use it: ssh lease-abab") == true)
  }

  @Test("each point of a lease is announced once")
  func notices() async throws {
    node.state.withLock { state in
      state.events = [LeaseDocument.sample(.preparing), LeaseDocument.sample(.ready), LeaseDocument.sample(.ready)]
        .flatMap {
          [NodeEvent(id: "", news: .lease($0)), NodeEvent(id: "", news: .rental(FakeNode.rental(of: $0)))]
        }
    }
    let feed = ConsoleFeed()
    let listener = Task { [interpreter = interpreter()] in
      await FillListener(interpreter: interpreter, feed: feed).run()
    }
    let deadline = ContinuousClock.now + .seconds(60)
    while !node.requests.contains(where: { $0.hasPrefix("events") }) {
      try #require(ContinuousClock.now < deadline, "the listener has not asked for events")
      await Task.yield()
    }
    listener.cancel()
    await listener.value
    #expect(node.requests.contains("events trades,orders,owners,leases,rentals"))
    #expect(feed.takeNotices() == ["lease abab ready: 4 x h100-sxm-80g. Use it: ssh lease-abab"])
    #expect(feed.completion.leases == ["abab"])
  }

  @Test("ssh waits for a lease that is being prepared, and says so once")
  func waiting() async throws {
    give(
      LeaseDocument.sample(.preparing), LeaseDocument.sample(.preparing), LeaseDocument.sample(.preparing),
      LeaseDocument.sample(.ready))
    var told: [String] = []
    let lease = try await LeaseEntry.wait(for: "lease-abab", node) { told.append($0) }
    #expect(lease.state == .ready)
    #expect(told == ["Waiting until lease abab is prepared"])
  }

  @Test("rent waits for a lease that begins much later, and ssh does not")
  func waitingForStart() async throws {
    let booked = LeaseDocument.sample(.scheduled) { $0.startMs = SystemClock.now + 3_600_000 }
    give(booked, booked, booked, LeaseDocument.sample(.ready))
    var told: [String] = []
    let lease = try await LeaseEntry.wait(for: "abab", node, waitsForStart: true) { told.append($0) }
    #expect(lease.state == .ready)
    #expect(told.count == 1 && told[0].hasSuffix("Waiting until then; Ctrl-C keeps the lease."))

    give(booked)
    let refusal = await #expect(throws: CommandFailure.self) {
      try await LeaseEntry.wait(for: "abab", node) { _ in }
    }
    let why = try #require(refusal?.description)
    #expect(why.hasPrefix("lease abab begins "))
    #expect(why.hasSuffix("; you can log in then, or up to 15 minutes earlier if its GPUs are free"))
  }

  @Test("ssh waits for a download and shows its progress, but not for one that is overdue")
  func downloading() async throws {
    func lease(seconds: Int64, isOverdue: Bool = false) -> LeaseDocument {
      LeaseDocument.sample(.ready) {
        $0.download = DownloadDocument(
          image: "big:1", receivedBytes: seconds * 12_500_000, elapsedMs: seconds * 1000, isOverdue: isOverdue)
      }
    }
    give(lease(seconds: 3), lease(seconds: 6), lease(seconds: 120), LeaseDocument.sample(.ready))
    var told: [String] = []
    _ = try await LeaseEntry.wait(for: "abab", node) { told.append($0) }
    #expect(
      told == [
        "Waiting for lease abab, downloading big:1: 37.5 MB in 3s, 12.5 MB/s",
        "Waiting for lease abab, downloading big:1: 1.5 GB in 2m, 12.5 MB/s",
      ])
    give(lease(seconds: 9000, isOverdue: true))
    await #expect(throws: CommandFailure.self) { try await LeaseEntry.wait(for: "abab", node) { _ in } }
  }

  @Test("a lease shows its download as text, and explains killed programs")
  func progress() async {
    give(
      LeaseDocument.sample(.ready) {
        $0.download = DownloadDocument(image: "\u{1B}[2Jbig", receivedBytes: 0, elapsedMs: 0)
        $0.outOfMemoryKills = 2
        $0.memoryLimitBytes = 64_000_000_000
      })
    let output = await interpreter().run(line: "lease abab").output
    #expect(output.contains("big: 0 B") && !output.contains("\u{1B}"))
    #expect(output.contains("2 programs were killed because the lease ran out of its 64.0 GB of RAM"))
  }

  @Test("a template warns of a driver that is too old for it, or unknown", arguments: ["550.54", "580.65", nil])
  func templateDriver(driver: String?) async throws {
    var offer = OrderRequest(side: .offer, gpuClasses: ["h100-sxm-80g"], gpus: 4, priceMicros: 1)
    offer.attributes = AttributesDocument()
    offer.attributes?.driver = driver
    var trade = FakeNode.trade("ab", role: .buyer, state: .settled)
    trade.offer = try await node.place(offer).id
    node.state.withLock { [trade] in $0.trades = [trade] }
    give(LeaseDocument.sample(.ready))
    let result = await interpreter().run(line: "lease abab template vllm")
    #expect(result.isSuccess && result.warnings.count == (driver == "580.65" ? 0 : 1))
    #expect(result.warnings.allSatisfy { $0.contains("driver 580 or later") && $0.contains(driver ?? "is unknown") })
  }

  @Test("where waiting does not help, ssh says why")
  func closed() async throws {
    let time = TimeText(calendar: LocalCalendar(timeZone: .gmt), now: noon, showsSeconds: false)
    func entry(_ state: LeaseDocument.State, _ change: (inout LeaseDocument) -> Void) -> LeaseEntry {
      LeaseEntry(LeaseDocument.sample(state, change: change), time: time)
    }
    #expect(entry(.failed) { $0.reason = "no such image" } == .closed("lease abab has failed: no such image"))
    #expect(entry(.failed) { $0.isCancelled = true } == .closed("lease abab was cancelled"))
    #expect(entry(.ended) { _ in } == .closed("lease abab has ended"))
    #expect(entry(.scheduled) { $0.startMs += 3_600_000 } == .later(start: "Mon 13:00"))
    #expect(
      entry(.scheduled) { $0.startMs += 600_000 }
        == .soon("Waiting for lease abab, which begins Mon 12:10, or earlier if its GPUs are free"))
    for change: (inout LeaseDocument) -> Void in [{ $0.role = .provider }, { $0.byHand = true }] {
      guard case .closed = entry(.preparing, change) else {
        Issue.record("a shell cannot be opened")
        continue
      }
    }
  }
}
