import Jobs
import NodeAPI
import NodeClient
import Purchasing
import Testing

@testable import ClientFixtures
@testable import CommandSupport
@testable import P2PNode
@testable import Renting
@testable import TaskFiles

@Suite("Commands and a node that is catching up")
struct CatchUpWaitTests {
  private func fetched(_ count: Int) -> CatchUpDocument {
    CatchUpDocument(.fetchingFeeds, fetchedFeeds: count, totalFeeds: 20)
  }

  @Test("a command waits for as long as there is progress")
  func progress() {
    var wait = CatchUpWait()
    #expect(wait.step(after: fetched(1), elapsed: .seconds(8)) == .reportAndRetry)
    #expect(wait.step(after: fetched(1), elapsed: .seconds(100)) == .retry)
    #expect(wait.step(after: fetched(2), elapsed: .seconds(500)) == .reportAndRetry)
    #expect(wait.step(after: fetched(2), elapsed: .seconds(600)) == .retry)
    #expect(wait.step(after: fetched(2), elapsed: .seconds(620)) == .giveUp)
  }

  @Test("a node without peers gets only the time to dial them")
  func isolated() {
    var progress = CatchUpDocument(.waitingForPeers)
    progress.isolated = true
    var wait = CatchUpWait(dialingTime: .seconds(20))
    #expect(wait.step(after: progress, elapsed: .seconds(19)) == .retry)
    #expect(wait.step(after: progress, elapsed: .seconds(20)) == .giveUp)
  }

  @Test("only a refusal for catching up is repeated")
  func repeats() async {
    let other = ProblemDocument(type: "urn:p2pnode:busy", title: "", status: 503, detail: "")
    var catchingUp = other
    catchingUp.catchUp = fetched(1)
    var refusals = [catchingUp, other]
    await #expect(throws: NodeClientError.problem(other)) {
      try await CatchUpWait.retrying { () throws -> Int in throw NodeClientError.problem(refusals.removeFirst()) }
    }
  }

  @Test("the flag reaches the requests of rentals and jobs, but not the next rental of a workspace")
  func consent() throws {
    let classes = FakeNode.network.gpuClasses
    #expect(try !RentalOptions.parse([]).request(classes: classes, resuming: nil).partialMarket)
    let request = try RentalOptions.parse(["--partial-market"]).request(classes: classes, resuming: nil)
    #expect(request.partialMarket)
    #expect(!request.forResuming.partialMarket)

    let options = try LaunchOptions.parse(["--partial-market"])
    let (task, _) = try options.task(from: TaskFile(classes: classes), environment: [:])
    #expect(Job(id: "a", task: task, createdMs: 0, results: "").machineRequest.partialMarket == true)
  }
}
