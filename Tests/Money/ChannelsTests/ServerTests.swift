import Market
import Testing

@testable import ChainClient
@testable import Channels

@Suite("Making do with a public server")
struct ServerTests {
  @Test("the pace settles at a server's limit", arguments: [2, 5, 25])
  func pace(limit: Int) {
    var pace = RequestPace(limit: nil)
    var now = Duration.zero
    var admitted: [Duration] = []
    var refused = 0
    while now < .seconds(600) {
      now += pace.delay(now: now) + .milliseconds(10)
      if admitted.suffix(limit).count(where: { now < $0 + .seconds(1) }) == limit {
        refused += 1
        pace.noteRefusal(now: now)
      } else {
        admitted.append(now)
        pace.noteAnswer(now: now)
      }
    }
    #expect(admitted.count > 600 * limit * 9 / 10)
    #expect(refused <= 21)
  }

  @Test(
    "an error is classified whatever its status",
    arguments: [
      (200, -32016, "over rate limit", ChainError.rateLimited), (429, -32011, "request limit reached", .rateLimited),
      (200, -32005, "project ID request rate exceeded", .rateLimited),
      (200, -32005, "block range too large", .refused("block range too large")),
      (200, -32001, "block not found", .lagging), (200, -32603, "internal error", .unreachable("internal error")),
      (200, -32603, "execution reverted", .refused("execution reverted")), (502, -32000, "down", .unreachable("down")),
    ])
  func errors(status: Int, code: Int, message: String, expected: ChainError) {
    #expect(ChainError(httpStatus: status, code: code, message: message) == expected)
  }

  @Test("only a failing call is blamed on the call")
  func simulation() {
    #expect(ChainError.refused("execution reverted: paused").ofSimulation == .refused("execution reverted: paused"))
    #expect(ChainError.refused("method not allowed").ofSimulation == .unreachable("method not allowed"))
  }

  @Test("a final block is ten to fifteen seconds old at any pace of the chain", arguments: [200, 2000] as [TimeSpan])
  func finality(blockMilliseconds: TimeSpan) {
    var finder = FinalBlockFinder(Finality(duration: 10_000))
    func time(_ block: Int64) -> TimeSpan { .second * (blockMilliseconds * block).seconds }
    for round in 0..<20 {
      let head = 1_000_000 + Int64(round) * 30_123 / blockMilliseconds.milliseconds
      var attempts = 0
      var number: Int64
      repeat {
        number = finder.candidate(below: head)
        attempts += 1
      } while !finder.accepts(number, below: head, ageMilliseconds: time(head) - time(number))
      guard round > 0 else { continue }
      #expect((10_000...15_000).contains(time(head) - time(number)) && attempts <= 2)
    }
  }

  @Test("120 changes in a year of Base's blocks are found in ten minutes at five requests a second, the latest first")
  func bisection() {
    let head: Int64 = 365 * 86_400 * 5
    let changes = (1...120).map { Int64($0) * 1_313_131 }
    // Every third one leaves the nonce alone, as a deposit does that a provider submits.
    let transactions = changes.enumerated().filter { !$0.offset.isMultiple(of: 3) }.map(\.element)
    var bisection = Bisection()
    var last = head
    var found: [Int64] = []
    var requests = 0
    search: while true {
      requests += 1
      switch bisection.step(in: 0...last) {
      case .ask(let figure, let block):
        let value = (figure == .nonce ? transactions : changes).count { $0 <= block }
        bisection.note(figure, at: block, value: Int64(value))
      case .read(let block):
        found.append(block)
        bisection.forget(from: block)
        last = block - 1
      case .finished: break search
      }
    }
    #expect(found == changes.reversed())
    #expect(requests <= 3000)
  }
}
