import NodeAPI
import NodeConsole
import Testing
import WorkerProtocol

@testable import APIFixtures

@Suite("The grammar of leases")
struct LeaseGrammarTests {
  @Test(
    "each form is understood, and a lease may be named as ssh names it",
    arguments: [
      ("leases", .list(isAll: false)), ("leases all", .list(isAll: true)), ("lease 52C1", .show("52c1")),
      ("lease lease-52c1", .show("52c1")), ("lease 52c1 log", .log("52c1")),
      ("lease 52c1 report GPU 3 is hot", .report(lease: "52c1", note: "GPU 3 is hot")),
      ("end 52c1", .end(lease: "52c1", note: nil)),
      ("end LEASE-52c1 it – broke", .end(lease: "52c1", note: "it – broke")),
    ] as [(String, LeaseCommand)])
  func forms(line: String, expected: LeaseCommand) throws {
    #expect(try parse(line) == .lease(expected))
  }

  @Test("a setup takes its parts in any order, and changes nothing in them")
  func setup() throws {
    let line =
      "lease 52c1 env B=2 command \"python3 –x a\" image Ghcr.io/x/y:1 env A= key \"\(publicKey)\" without env,HF_TOKEN"
    guard case .lease(.setUp("52c1", let draft)) = try parse(line) else {
      Issue.record("it is another command")
      return
    }
    #expect(draft.image == "Ghcr.io/x/y:1")
    #expect(draft.command == "python3 –x a")
    #expect(draft.environment == ["A": "", "B": "2"])
    #expect(draft.keys.map(\.line) == [publicKey])
    #expect(draft.removed == ["env", "HF_TOKEN"])
  }

  @Test(
    "an error names the value and what is allowed",
    arguments: [
      ("lease", "expected a lease's name after \"lease\""),
      ("lease 5/2", "the lease's name is \"5/2\"; allowed: 64 hexadecimal digits, or at least the first 4"),
      ("lease 52c1 images x", "\"images\" is not understood; did you mean image? `help lease` lists what is allowed"),
      (
        "lease 52c1 downlaod x",
        "\"downlaod\" is not understood; did you mean download? `help lease` lists what is allowed"
      ),
      ("lease 52c1 image", "expected an image's name after \"image\""),
      ("lease 52c1 image a image b", "\"image\" is given twice"),
      ("lease 52c1 env A", "the variable is \"A\"; allowed: NAME=VALUE"),
      ("lease 52c1 key abc", "the key is \"abc\"; allowed: a line such as \"ssh-ed25519 AAAAC3… name\", quoted"),
      ("lease 52c1 report", "expected a description of the problem after \"report\""),
      ("lease 52c1 log now", "unexpected extra word \"now\"; usage: \(CommandCatalog["lease"].usage)"),
    ])
  func errors(line: String, expected: String) {
    #expect(message(line) == expected)
  }

  @Test("a change keeps what it does not state")
  func applied() throws {
    var before = LeaseSetupDocument(image: "a", command: "b", environment: ["A": "1", "B": "1"], keys: [publicKey])
    var draft = SetupDraft()
    #expect(draft.applied(to: before) == before)
    draft.removed = ["command", "A"]
    draft.environment = ["C": "3"]
    draft.keys = [try #require(SSHPublicKey(publicKey + " again"))]
    before.command = nil
    before.environment = ["B": "1", "C": "3"]
    #expect(draft.applied(to: before) == before)
    draft = SetupDraft()
    draft.removed = ["env", "image"]
    #expect(draft.applied(to: before) == LeaseSetupDocument(keys: [publicKey]))
  }

  @Test("Tab completes leases and the parts of a setup")
  func completion() {
    var completion = CommandCompletion(
      gpuClasses: [], orders: [], leases: [lease(.ready), lease(.ended) { $0.host = "lease-9999" }])
    #expect(completion.candidates(before: "lease ").words == ["52c1"])
    #expect(completion.candidates(before: "end 5").words == ["52c1"])
    #expect(
      completion.candidates(before: "lease 52c1 ").words == [
        "template", "image", "command", "port", "env", "key", "stop-idle", "unattended", "without", "log", "restart",
        "download", "load", "check", "sign", "report", "results", "discard", "erase",
      ])
    #expect(completion.candidates(before: "lease 52c1 image ").words == [])
    #expect(completion.candidates(before: "lease 52c1 image x c").words == ["command"])
    #expect(
      completion.candidates(before: "lease 52c1 without ").words == ["image", "command", "port", "env", "unattended"])
    completion.note(lease(.failed))
    #expect(completion.leases == [])
  }
}
