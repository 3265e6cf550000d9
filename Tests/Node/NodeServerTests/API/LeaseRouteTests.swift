import NodeAPI
import Synchronization
import Testing
import WorkerProtocol

@testable import NodeClient
@testable import NodeServer

@Suite("The routes of leases", .timeLimit(.minutes(8)))
struct LeaseRouteTests {
  private let api: TestAPI

  init() async throws {
    api = try await TestAPI(usesDesk: true)
    api.desk.all.withLock {
      $0 = [
        TestDesk.lease("52c1", .ready, hours: 3), TestDesk.lease("9be1", .failed, hours: 1),
        TestDesk.lease("52d2", .scheduled, hours: 5),
      ]
    }
  }

  /// The problem that a request is answered with.
  private func problem(_ request: () async throws -> some Any) async -> ProblemDocument? {
    do { _ = try await request() } catch {
      if case .problem(let problem)? = error as? NodeClientError { return problem }
    }
    return nil
  }

  @Test("leases come in the order of their starts, in pages and by state")
  func list() async throws {
    try await api.serve { client async throws in
      #expect(try await client.leases().map(\.name) == ["9be1", "52c1", "52d2"])
      let last: [LeaseDocument] = try await client.call(API.leases, query: ["limit": 1])
      #expect(last.map(\.name) == ["52d2"])
      let before: [LeaseDocument] = try await client.call(API.leases, query: ["limit": 1, "before": last[0].id])
      #expect(before.map(\.name) == ["52c1"])
      let open: [LeaseDocument] = try await client.call(API.leases, query: ["state": "ready,scheduled"])
      #expect(open.map(\.name) == ["52c1", "52d2"])
      for (name, value) in ["state": "gone", "before": "52c1", "limit": "0"] {
        let problem = await problem {
          try await client.call(API.leases, query: [name: value])
        }
        #expect(problem?.status == 400, "\(name)")
      }
    }
  }

  @Test("a lease is named by its first digits, if they are its alone")
  func prefix() async throws {
    try await api.serve { client async throws in
      #expect(try await client.call(API.lease, "52C1").id == TestDesk.lease("52c1", .ready, hours: 0).id)
      #expect(await problem { try await client.call(API.lease, "52c") }?.status == 400)
      #expect(
        await problem { try await client.call(API.lease, "aaaa") }?.detail
          == "no lease starts with aaaa; `leases` lists them")
    }
  }

  @Test("a setup is checked before it is passed on")
  func setup() async throws {
    try await api.serve { client async throws in
      let setup = LeaseSetupDocument(image: "debian", environment: ["HF_TOKEN": "x"], keys: [])
      #expect(try await client.call(API.setUpLease, "52c1", body: setup).setup == setup)
      let bad = await problem {
        try await client.call(API.setUpLease, "52c1", body: LeaseSetupDocument(image: "--privileged"))
      }
      #expect(bad?.status == 400)
      #expect(bad?.detail.hasPrefix("image is \"--privileged\"; allowed: ") == true)
      #expect(try await client.call(API.lease, "52c1").setup == setup)
      #expect(
        await problem { try await client.call(API.setUpLease, "9be1", body: setup) }?.status == 409)
    }
  }

  @Test("a lease ends with a note or without, and a report needs one")
  func notes() async throws {
    try await api.serve { client async throws in
      #expect(
        try await client.call(API.reportLease, "52c1", body: LeaseNote(note: "GPU 3 is hot")).reason == "GPU 3 is hot")
      #expect(
        await problem { try await client.call(API.reportLease, "52c1", body: LeaseNote(note: "")) }?.status == 400)
      let long = String(repeating: "a", count: 257)
      #expect(
        await problem { try await client.call(API.endLease, "52c1", body: LeaseNote(note: long)) }?.detail
          == "note has 257 bytes; allowed: at most 256")
      #expect(try await client.call(API.endLease, "52c1", body: LeaseNote(note: nil)).state == .ended)
      #expect(try await client.call(API.endLease, "52d2", body: LeaseNote(note: "done")).reason == "done")
    }
  }

  @Test("a log is text, and as long as it is asked for")
  func log() async throws {
    try await api.serve { client async throws in
      #expect(try await client.text(API.leaseLog, "52c1") == "a line\n")
      #expect(try await client.text(API.leaseLog, "52c1", query: ["bytes": 3]) == "ne\n")
      #expect(
        await problem { try await client.text(API.leaseLog, "9be1") }?.detail
          == "there is no log")
    }
  }

  @Test("a client hears of a lease that changes")
  func events() async throws {
    try await api.serve { client async throws in
      let heard = Mutex<[LeaseDocument]>([])
      let listener = Task {
        try await client.events([.leases], gpuClass: nil, after: nil) { event in
          switch event.news {
          case .reset: _ = try? await client.call(API.endLease, "52c1", body: LeaseNote(note: "over"))
          case .lease(let lease): heard.withLock { $0.append(lease) }
          default: break
          }
        }
      }
      while heard.withLock(\.isEmpty) { await Task.yield() }
      listener.cancel()
      #expect(heard.withLock { $0.map(\.state) } == [.ended])
    }
  }
}
