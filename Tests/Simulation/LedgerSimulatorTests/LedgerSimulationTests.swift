import Foundation
import LedgerSimulator
import Market
import Simulator
import TestFiles
import TestLength
import Testing

@Suite("The eight promises, with all features in one simulation")
struct LedgerSimulationTests {
  /// The commands that need no move, and why.
  private static let exemptions: [String: [String]] = [
    "changes nothing": [
      "POST check", "POST orders/{id}/check", "POST quote", "POST preview", "POST purchases/plan", "POST verify",
      "POST ping",
      "POST notify/test", "POST leases/{id}/tunnel", "POST templates/read", "worker status", "worker who",
    ],
    "decides only who may connect or give commands": [
      "POST peers/reload", "POST dashboard", "POST tokens", "POST tokens/{name}/revoke", "PUT tokens/{name}/budget",
      "POST tokens/{name}/rotate", "worker forgetNode",
    ],
    "runs commands, which use the other routes": [
      "POST commands", "POST commands/{id}", "DELETE commands/{id}", "PUT commands/{id}/upload",
    ],
    "reaches the cores only by ending leases": ["POST jobs/{id}/stop", "POST workspaces/{name}/stop"],
    "is what the audit of workspaces does after a restore": ["POST workspaces/{name}/attach"],
    "applies settings, which the moves change directly": [
      "POST settings/reload", "PUT wallet", "PUT wallet/lightning", "POST wallet/lightning/disconnect",
      "PUT invoice-settings",
    ],
    "changes only what programs in a container may do": ["worker enableGuards"],
    "only keeps the market's core from trading, which PauseTests play": ["POST pause", "DELETE pause"],
    "only cancels orders, which TradingProgramTests play": ["POST cancel", "PUT tags/{tag}"],
    "only ends the keeping of files early, as an eviction does": ["POST leases/{id}/erase"],
    "does what a renter could do in a shell": [
      "POST rentals/{id}/downloads", "POST rentals/{id}/restart", "PUT rentals/{id}/file", "DELETE workspaces/{name}",
    ],
    "only marks what the owner has read": ["POST news/read"],
    "applies only with bank transfers, which PledgeTests play": ["POST accounts/{node}/payout"],
    "says where money goes outside the node": ["PUT payment-methods"],
    "deletes files and containers that the worker's core does not run": ["worker discard", "worker clear"],
  ]

  private static func file(_ path: String) throws -> Data {
    try Data(contentsOf: repositoryRoot.appending(path: path))
  }

  /// The console, the dashboard and jobs change a node only through these routes.
  private static func writingRoutes() throws -> [String] {
    let document = try JSONSerialization.jsonObject(with: file("docs/openapi.json")) as? [String: Any]
    let paths = try #require(document?["paths"] as? [String: [String: Any]])
    return paths.flatMap { path, methods in
      methods.keys.filter { !["get", "parameters"].contains($0) }.map {
        "\($0.uppercased()) \(path.trimmingPrefix("/v1/"))"
      }
    }
  }

  private static func workerActions() throws -> [String] {
    let source = String(decoding: try file("Sources/CommandLine/Commands/Worker/WorkerActions.swift"), as: UTF8.self)
    let cases = try #require(source.firstMatch(of: /enum Action \{([^}]*)\}/)).1
    return cases.replacing(#/\(.*\)|\bcase\b/#, with: "").matches(of: /\w+/).map { "worker \($0.output)" }
  }

  @Test("every command has a move, or a reason why it needs none")
  func completeness() throws {
    let commands = try Set(Self.writingRoutes() + Self.workerActions())
    let covered = Set(LedgerSimulation.moves.values.joined()).union(Self.exemptions.values.joined())
    #expect(commands.subtracting(covered) == [], "these need a move")
    #expect(covered.subtracting(commands) == [], "these do not exist")
  }

  @Test("the promises hold for any mix of commands, faults and cheats")
  func seeds() {
    var coverage = Coverage()
    // In 72, two nodes rent from each other while one holds the other's proceeds.
    for seed: UInt64 in Array(1...14) + [72] {
      let run = LedgerSimulation(seed: seed)
      #expect(run.violations == [], "simulate ledger --trace \(seed)")
      coverage.add(run.coverage)
    }
    #expect(Feature.allCases.filter { coverage.meetings[[$0]] == nil } == [], "the runs are too easy")
  }

  @Test("jobs, services and workspaces keep the promises through kills, full disks, damage and restores")
  func jobs() {
    var coverage = Coverage()
    for seed: UInt64 in [
      1, 2, 3, 5, 6, 10, 18, 19, 27, 39, 93, 103, 129, 146, 900_263, 910_108, 3_700_000_021, 3_700_000_028,
      3_700_000_045,
    ] {
      let run = LedgerSimulation(seed: seed, scenario: .jobs)
      #expect(run.violations == [], "simulate ledger --scenario jobs --trace \(seed)")
      coverage.add(run.coverage)
    }
    let wanted: [Occurrence] = [
      .jobSucceeded, .jobTookOver, .jobCostChecked, .replicaReady, .workspaceResumed, .runnerKilled, .runnerDiskFull,
      .runnerFileDamaged, .jobResumed, .keptDiskResumed, .keptDiskRescued, .keptDiskEvicted,
    ]
    #expect(wanted.filter { coverage.occurrences[$0] == nil } == [], "the runs are too easy")
  }

  @Test("interruptible leases make way after their notice, among all other features")
  func interruptions() {
    var coverage = Coverage()
    for seed: UInt64 in [1, 1_100_051, 1_100_246, 1_100_285] {
      let run = LedgerSimulation(seed: seed, scenario: .interruptions)
      #expect(run.violations == [], "simulate ledger --scenario interruptions --trace \(seed)")
      coverage.add(run.coverage)
    }
    #expect(coverage.occurrences[.interruption] != nil, "the runs are too easy")
  }

  @Test("Lightning pays each debt once, through kills, restores, late payments and a faulty relay")
  func lightning() {
    var coverage = Coverage()
    for seed: UInt64 in 1...6 {
      let run = LedgerSimulation(seed: seed, scenario: .lightning)
      #expect(run.violations == [], "simulate ledger --scenario lightning --trace \(seed)")
      coverage.add(run.coverage)
    }
    let wanted: [Occurrence] = [.lightningPayment, .lightningRefund, .lateSettlement, .killedWhilePaying]
    #expect(wanted.filter { coverage.occurrences[$0] == nil } == [], "the runs are too easy")
  }

  @Test("nobody pays or is blamed when a relay is used up, or a router fails on one side")
  func paths() {
    var coverage = Coverage()
    for seed: UInt64 in [1, 2, 3, 8] {
      let run = LedgerSimulation(seed: seed, scenario: .paths)
      #expect(run.violations == [], "simulate ledger --scenario paths --trace \(seed)")
      coverage.add(run.coverage)
    }
    #expect([.pathBlocked, .pathFailure].filter { coverage.occurrences[$0] == nil } == [], "the runs are too easy")
  }

  @Test("bookings, chains and hours that are delivered by hand keep the promises")
  func forwards() {
    var coverage = Coverage()
    for seed: UInt64 in 1...6 {
      let run = LedgerSimulation(seed: seed, scenario: .forwards)
      #expect(run.violations == [], "simulate ledger --scenario forwards --trace \(seed)")
      coverage.add(run.coverage)
    }
    let wanted: [Occurrence] = [.chainBought, .chainCancelled, .deliveryConfirmed, .cancelledByHand, .holdingBilled]
    #expect(wanted.filter { coverage.occurrences[$0] == nil } == [], "the runs are too easy")
  }

  @Test("a dead disk loses no money and changes no machine, whichever side has it")
  func restores() {
    var coverage = Coverage()
    for seed: UInt64 in [2, 13, 19, 20, 22, 3_240_945_442] {
      let run = LedgerSimulation(seed: seed, scenario: .restores)
      #expect(run.violations == [], "simulate ledger --scenario restores --trace \(seed)")
      coverage.add(run.coverage)
    }
    #expect(coverage.occurrences[.workspaceAttached] != nil, "the runs are too easy")
  }

  @Test("a recording gives the seed's own run with all moves, and makes only those that are kept")
  func recording() {
    let recording = LedgerRecording(seed: 4)
    #expect(recording.replay(recording.moves).fingerprint == LedgerSimulation(seed: 4).fingerprint)
    let made = recording.replay(recording.moves.suffix(20)).coverage.moves.values.reduce(0, +)
    #expect((1...20).contains(made))
  }

  @Test("a seed keeps the promises, and gives the same run again when it is traced")
  func replay() {
    let run = LedgerSimulation(seed: 4)
    #expect(run.violations == [], "simulate ledger --trace 4")
    #expect(run.fingerprint == LedgerSimulation(seed: 4) { _ in }.fingerprint)
  }

  @Test("every short sequence of resales, pledges, shares, ends, crashes and restores keeps the promises")
  func smallCasesOfClaims() {
    let (count, broken) = ClaimScript.explore(depth: TestLength.isFull ? 1 : 0)
    #expect(broken.map { "\($0): \($1)" } == [])
    #expect(count >= (TestLength.isFull ? 75 : 8))
  }
}
