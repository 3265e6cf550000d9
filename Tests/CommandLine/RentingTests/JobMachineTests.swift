import Foundation
import Jobs
import Market
import NodeAPI
import NodeCrypto
import NodeFiles
import Purchasing
import SampleDocuments
import TestFiles
import TestIdentifiers
import Testing

@testable import ClientFixtures
@testable import CommandSupport
@testable import P2PNode
@testable import Renting
@testable import TaskFiles

@Suite("Which machines a job takes")
struct JobMachineTests {
  private let hour: TimeSpan = 3_600_000

  private func task(_ resources: String, _ options: String...) throws -> JobTask {
    var file = TaskFile(classes: FakeNode.network.gpuClasses)
    try file.read(Array("resources: {\(resources)}\nrun: date".utf8))
    let launch = try LaunchOptions.parse(options)
    if let template = try launch.loadTemplate(classes: file.classes) { file.prepare(with: template) }
    return try launch.task(from: file, environment: [:]).0
  }

  /// An offer with 4 cores, 32 GB of RAM and this much disk for each GPU; nil for a provider without a profile.
  private func offer(_ owner: NodeID, at price: Int64, disk: String?, change: (inout OrderDocument) -> Void = { _ in })
    -> OrderDocument
  {
    var offer = OrderDocument(
      id: OrderID(retagging: owner), side: .offer, state: .open, owner: owner, own: false, stale: false,
      gpuClasses: ["h100-sxm-80g"],
      gpus: 8, gpusLeft: 8, startMs: 0, endMs: .zero + 12 * hour, durationMs: nil, priceMicros: price, minimumGpus: 1,
      minimumMs: nil, attributes: nil, requirements: nil, placedMs: 0, expiryMs: .zero + 12 * hour, calendar: nil)
    if let disk {
      offer.machine = MachineDocument(gpus: 1)
      offer.machine?.millicores = 4000
      offer.machine?.memoryMib = MemoryText.parse("32g")
      offer.machine?.diskMib = MemoryText.parse(disk)
    }
    change(&offer)
    return offer
  }

  private func request(for task: JobTask) -> PurchaseRequest {
    Job(id: "", task: task, createdMs: 0, results: "").machineRequest
  }

  private func candidates(_ task: JobTask, _ offers: [OrderDocument]) -> [Candidate] {
    request(for: task).candidates(among: offers, leases: [], slotMs: 10_000, now: 0)
  }

  private func owners(_ task: JobTask, _ offers: [OrderDocument]) -> [NodeID] {
    candidates(task, offers).map(\.offer.owner)
  }

  private var offers: [OrderDocument] {
    [offer("unknown", at: 100, disk: nil), offer("small", at: 200, disk: "128g"), offer("large", at: 300, disk: "1t")]
  }

  @Test("a file's sizes rule out small machines and put unknown ones last; options rule out both")
  func sizes() throws {
    #expect(try owners(task(""), offers) == ["unknown", "small", "large"])
    #expect(try owners(task("disk_size: 256"), offers) == ["large", "unknown"])
    #expect(try owners(task("disk_size: 256", "--gpus", "2"), offers) == ["small", "large", "unknown"])
    #expect(try owners(task("disk_size: 2TB", "--disk", "256g"), offers) == ["large"])
    #expect(try owners(task("cpus: 4+, memory: 32GB+"), offers) == ["small", "large", "unknown"])
    #expect(try owners(task("cpus: 4.5"), offers) == ["unknown"])
    #expect(try owners(task("memory: 33"), offers) == ["unknown"])
    #expect(try owners(task("memory: 4x"), offers) == ["unknown", "small", "large"])
    #expect(try owners(task("cpus: 1", "--measured"), offers) == [])
    #expect(try owners(task("cpus: 1", "--probed"), offers) == [])
    #expect(try candidates(task("disk_size: 256"), offers).map(\.warnings.count) == [0, 2])
  }

  @Test("the loser of a race leaves a machine to each rival ahead of it, but pays at most a quarter more for that")
  func rivals() throws {
    let ranked = try candidates(task(""), [100, 110, 125, 126].map { offer("\($0)", at: $0, disk: nil) })
    let shares = [0, 1, 2, 3, 1000].map { ranked.share(behind: $0).map(\.offer.priceMicros) }
    #expect(shares == [[], [110, 125], [125], [100, 110, 125], [110, 125]])

    let failed = offer("failed", at: 100, disk: nil) { $0.ownerFailure = .neverReady }
    let mixed = try candidates(task(""), [failed, offer("good", at: 110, disk: nil)])
    #expect(mixed.share(behind: 1).map(\.offer.owner) == ["good"])
  }

  @Test("a provider that has failed comes after the free machines, but before a booking")
  func failedProvider() throws {
    let failed = offer("failed", at: 100, disk: nil) { $0.ownerFailure = .neverReady }
    let busy = offer("busy", at: 200, disk: nil) { $0.startMs = .zero + 5 * hour }
    #expect(try owners(task(""), [failed, busy, offer("free", at: 300, disk: nil)]) == ["free", "failed", "busy"])
  }

  @Test("a task that no machine is large enough for is told why")
  func shortfall() throws {
    let known = Array(offers.dropFirst())
    let reason = try request(for: task("disk_size: 2TB")).shortage(among: known, slotMs: 1000, currency: "USD", now: 0)
    #expect(reason.hasSuffix("1 GPU in one machine, at least 2000 GB disk, but the best on offer is 1000 GB disk"))
    #expect(throws: CommandFailure.self) { try task("", "--ram", "64x") }
  }

  @Test("without a limit of its own, a purchase keeps to the default one, and says how to lift it")
  func defaultLimit() throws {
    let offers = [offer("a", at: 200_000_000, disk: nil)]
    func limited(_ task: JobTask, to limits: [String: Int64]) -> PurchaseRequest {
      var request = request(for: task)
      request.machines?[0].defaultLimitMicros = limits
      return request
    }
    for limits in [["h100-sxm-80g": 9_350_000], [:]] as [[String: Int64]] {
      let plain = limited(try task(""), to: limits)
      #expect(plain.candidates(among: offers, leases: [], slotMs: 10_000, now: 0).isEmpty)
      #expect(plain.shortage(among: offers, slotMs: 10_000, currency: "USD", now: 0).hasSuffix("--max-price 200.00"))
      #expect(plain.lowestHourlyMicros(among: offers, withinMs: .max, slotMs: 10_000, now: 0) == 200_000_000)
      let lifted = limited(try task("", "--max-price", "200"), to: limits)
      #expect(lifted.candidates(among: offers, leases: [], slotMs: 10_000, now: 0).count == 1)
    }
  }

  @Test("a purchase that finds nothing names the first requirement that no offer meets")
  func shortage() {
    func reason(_ change: (inout PurchaseRequest) -> Void) -> String {
      var request = PurchaseRequest(machines: [MachineRequest(gpuClasses: ["h100-sxm-80g"], gpus: 2)], durationMs: hour)
      change(&request)
      let offers = [offer("a", at: 2_000_000, disk: nil) { $0.minimumGpus = 2 }]
      return request.shortage(among: offers, slotMs: 1000, currency: "USD", now: 0)
    }
    let reasons = [
      reason { $0.machines?[0].gpuClasses = ["v100-16g"] }: "nobody offers such GPUs",
      reason { $0.machines?[0].gpus = 9 }: "the largest has 8",
      reason { $0.machines?[0].gpus = 1 }: "leases of at least 2",
      reason { $0.machines?[0].hourlyMicros = 3_990_000 }: "costs 4.00 USD an hour",
      reason { $0.durationMs = 13 * hour }: "the longest is free for 12h",
    ]
    for (reason, expected) in reasons { #expect(reason.contains(expected)) }
  }

  @Test("a template's CUDA version and the size of the provider's machines apply by themselves")
  func implied() throws {
    let old = offer("old", at: 100, disk: "1t") { $0.machine?.cuda = "12.4" }
    let narrow = offer("narrow", at: 200, disk: "1t") { $0.machine?.largestMachineGpus = 2 }
    #expect(try owners(task("", "--template", "pytorch"), [old, narrow]) == ["narrow"])
    #expect(try owners(task("", "--gpus", "4"), [old, narrow]) == ["old"])
  }

  @Test("broken leases and unanswered proposals count against a provider, and lost races do not")
  func reliability() throws {
    let flaws: [(inout RecordDocument) -> Void] = [{ $0.failed = 50 }, { $0.brokenLeases = 1 }, { $0.expiries = 10 }]
    let winners = try flaws.map { flaw in
      let cheap = offer("cheap", at: 1_900_000, disk: nil) { flaw(&$0.ownerRecord) }
      return try owners(task(""), [offer("usual", at: 2_000_000, disk: nil), cheap]).first
    }
    #expect(winners == ["cheap", "usual", "usual"])
  }

  @Test("a finished job's folder takes a bill that arrives late, and a running job's is left to its runner")
  func lateBill() throws {
    let temporary = try TemporaryDirectory()
    let folder = JobFolder("ab", in: DataDirectory(path: temporary.file("node")))
    var lease = LeaseDocument.sample(.ended)
    lease.costMicros = 100
    var job = Job(id: "ab", task: JobTask(), createdMs: 0, results: temporary.file("results"))
    job.machines = [Job.Machine(resources: JobTask.Resources(), stepMs: hour)]
    job.concludePurchase(with: [lease])
    try folder.create(job, secrets: JobFolder.Secrets(token: nil, variables: []))

    lease.costMicros = 250
    #expect(try folder.updateBills(from: [lease]))
    #expect(try folder.job().spentMicros == 100)
    try folder.markDone()
    #expect(try folder.updateBills(from: [lease]))
    #expect(try folder.job().spentMicros == 250)
  }

  @Test("a finished job is read once, and a replica stops with its service")
  func listing() throws {
    let temporary = try TemporaryDirectory()
    let directory = DataDirectory(path: temporary.file("node"))
    let folders = try ["ab", "cd"].map { id in
      var job = Job(id: JobID(id), task: JobTask(), createdMs: 0, results: temporary.file("results"))
      job.machines = [Job.Machine(resources: JobTask.Resources(), stepMs: hour)]
      job.concludePurchase(with: [LeaseDocument.sample(.ended)])
      let folder = JobFolder(JobID(id), in: directory)
      try folder.create(job, secrets: JobFolder.Secrets(token: nil, variables: []))
      return folder
    }
    try folders[0].markDone()
    var listing = JobListing(in: directory)
    #expect(listing.refresh().map(\.id) == ["ab"] && listing.unfinished.map(\.id) == ["cd"])
    #expect(listing.refresh().isEmpty)
    var finished = FinishedJobs(in: directory)
    #expect(
      finished.holders(of: [LeaseDocument.sample(.ended).id]).map(\.id) == ["ab"] && finished.holders(of: ["0"]).isEmpty
    )

    var catalog = JobCatalog(in: directory)
    #expect(try catalog.list().jobs.map(\.state) == [.starting, .starting])
    var job = try folders[0].job()
    job.state = .stopped
    try folders[0].record.publish(job)
    // A folder in the way makes the write fail, as a full disk does.
    try FileManager.default.createDirectory(atPath: folders[1].file("job.json.new"), withIntermediateDirectories: true)
    #expect(throws: (any Error).self) { try folders[1].record.publish(folders[1].job()) }
    #expect(try Set(catalog.list().jobs.map(\.state)) == [.stopped, .unknown])
    #expect(OpenJobs(in: directory).troubles.map(\.job.id) == ["cd"])

    let role = ReplicaRole(service: "chat", version: 1, port: 80)
    let service = try #require(ServiceFolder("chat", in: directory))
    try FileManager.default.createDirectory(atPath: service.file(""), withIntermediateDirectories: true)
    #expect(!folders[1].isStopRequested(as: role))
    try service.requestStop()
    #expect(folders[1].isStopRequested(as: role) && !folders[1].isStopRequested(as: nil))
  }

  @Test("interruptible hours are taken only on request, and only if they save more than the lost work costs")
  func interruptible() throws {
    let spot = [("half", 1_000_000), ("barely", 1_999_000)].map { (owner: NodeID, price: Int64) in
      offer(owner, at: price, disk: nil) {
        $0.attributes = AttributesDocument()
        $0.attributes?.interruptionNoticeMs = 120_000
      }
    }
    let offers = spot + [offer("firm", at: 2_000_000, disk: nil)]
    #expect(try owners(task(""), offers) == ["firm"])
    #expect(try owners(task("", "--interruptible"), offers) == ["half", "firm", "barely"])
  }

  @Test("use_spot accepts interruptible hours")
  func useSpot() throws {
    var file = TaskFile(classes: FakeNode.network.gpuClasses)
    try file.read(Array("resources: {use_spot: true}\nrun: date".utf8))
    let task = try LaunchOptions.parse([]).task(from: file, environment: [:]).0
    #expect(task.acceptsInterruptions && file.ignored.isEmpty)
  }
}
