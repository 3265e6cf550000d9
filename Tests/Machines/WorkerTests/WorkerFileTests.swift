import Files
import Foundation
import Market
import Programs
import Synchronization
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerCore

@Suite("The worker's files and messages")
struct WorkerFileTests {
  private let scratch: Scratch
  private var folder: LeaseFolder { LeaseFolder(of: "0123456789abcdef", in: scratch.path) }

  /// Starts from a storage that the release 9f8c41f has written.
  init() throws {
    scratch = try Scratch()
    try Program.run("cp", ["-r", Containers.fixtures + "/.", scratch.path])
  }

  private var kind: String {
    switch folder.contents {
    case .lease: "lease"
    case .leftover: "leftover"
    case .unreadable(let problem): problem.replacing(folder.path + "/", with: "")
    }
  }

  @Test("the files of the release load, and are saved with a version")
  func released() throws {
    let held = try #require(try folder.record.load())
    #expect(held.gpus.map(\.id) == ["gpu-0"] && held.lease.setup.environment == ["MY_NAME": "value"])
    #expect(try folder.madeWith.load()?.image == "localhost/p2pnode-testnet")
    #expect(try MeterFile(in: scratch.path) { Issue.record("\($0)") }.meters.meters.keys.first == folder.id)
    let cache = StateFile<ImageCache>(scratch.path + "/fetched-images.json", version: 1, onDamage: .refuse())
    #expect(try cache.load()?.images.map(\.name) == ["registry.example.com/image"])

    try folder.record.save(held)
    #expect(try String(contentsOfFile: folder.record.path, encoding: .utf8).contains(#""version":1"#))
    #expect(try folder.record.load() == held)
  }

  @Test("the leases, meters and owner's decisions that the release 7efc3c9 wrote load")
  func versionedRelease() throws {
    let storage = Containers.fixtures + "/../7efc3c9/worker"
    let running = LeaseFolder(of: "9db9dcee50180851018fe9735d47e6181aca34bd0d98a1fe67f82fbaa76eb79b", in: storage)
    #expect(try running.record.load()?.gpus.map(\.id) == ["stand-in-1", "stand-in-2"])
    #expect(try running.madeWith.load()?.image == "localhost/p2pnode-testnet")
    let ended = LeaseFolder(of: "7b13379d8be8ce155b9e06a13aa7ce4b28ca8bf8d94260ec9b3bf4b69aecbc63", in: storage)
    #expect(try ended.record.load()?.fetchEndMs == 1_798_532_047_545)

    // A copy, because meters that do not load are moved aside.
    try Program.run("cp", [storage + "/meters.json", scratch.path])
    #expect(try MeterFile(in: scratch.path) { Issue.record("\($0)") }.meters.meters.count == 4)

    let owner = OwnerFiles(storage: storage)
    #expect(owner.wishes.drainReason == "replacing the fans")
    #expect(owner.wishes.maintenance.map(\.startMs) == [1_799_107_200_000])
    #expect(try owner.boundNode()?.prefix(10) == "5051b2b86d")
  }

  @Test("a record that is damaged, newer or missing is not a lease that is gone")
  func unreadable() throws {
    let text = try String(contentsOfFile: folder.record.path, encoding: .utf8)
    try scratch.write("", to: "leases/\(folder.id)/disk.img")
    #expect(kind == "lease")
    try scratch.write(String(text.dropLast(9)), to: "leases/\(folder.id)/lease.json")
    #expect(kind == "lease.json is damaged: it is not a complete JSON document")
    try scratch.write(#"{"version":2,"# + text.dropFirst(), to: "leases/\(folder.id)/lease.json")
    #expect(kind == "lease.json has format version 2, but this p2pnode only reads up to version 1")
    try folder.record.remove()
    #expect(kind == "lease.json is missing")
    try folder.markDiscarded()
    #expect(kind == "leftover")
  }

  @Test("a separate check leaves alone the GPUs of a lease whose record is unreadable")
  func heldGPUs() throws {
    let all = ["gpu-0", "gpu-1", "gpu-2"]
    #expect(try MachineCheck.heldGPUs(in: scratch.path, among: all) == ["gpu-0"])
    try scratch.write("{", to: "leases/\(folder.id)/lease.json")
    try Program.remove(folder.files)
    #expect(try MachineCheck.heldGPUs(in: scratch.path, among: all) == Set(all))
    try Folder.create(folder.files)
    try folder.put("{}", as: "gpu-gpu-1.json")
    #expect(try MachineCheck.heldGPUs(in: scratch.path, among: all) == ["gpu-1"])
  }

  @Test("unreadable meters are kept and reported")
  func meters() throws {
    try scratch.write("{", to: "meters.json")
    let lines = Mutex<[String]>([])
    let file = try MeterFile(in: scratch.path) { line in lines.withLock { $0.append(line) } }
    #expect(file.meters == LeaseMeters())
    let warning = lines.withLock { $0.first }
    let kept = try #require(warning?.split(separator: " ").last)
    #expect(try WholeFile.readIfPresent(String(kept)) == Array("{".utf8))
  }

  @Test(
    "messages have the bytes of the release",
    arguments: [
      (WorkerMessage.lease("ab", .busy(reason: "later")), #"{"lease":"ab","outcome":"busy","reason":"later"}"#),
      (.lease("ab", .stopped(reason: nil)), #"{"lease":"ab","outcome":"stopped"}"#),
      (.meters(MeterReport(meters: [:], machine: "m", uses: [])), #"{"machine":"m","meters":{},"uses":[]}"#),
    ])
  func messages(message: WorkerMessage, text: String) throws {
    #expect(try WorkerJSON.line(message) == Array((text + "\n").utf8))
    #expect(try WorkerJSON.decode(WorkerMessage.self, from: text.utf8) == message)
  }

  @Test("a worker that reports no status is too old, and sells nothing")
  func noStatus() throws {
    let message = try WorkerJSON.decode(WorkerMessage.self, from: #"{"gpus":[],"running":{"ab":["g"]}}"#.utf8)
    guard case .machine(let report) = message, case .broken(let cause, _) = report.status.condition else {
      return #expect(Bool(false), "\(message)")
    }
    #expect(cause.contains("too old") && report.running == ["ab": ["g"]])
  }

  @Test("greetings and commands of the release are understood, and those of the future skipped")
  func otherVersions() throws {
    let greeting = try WorkerJSON.decode(WorkerGreeting.self, from: #"{"version":1,"node_ids":["ab"],"later":1}"#.utf8)
    #expect(greeting == .control(nodeIDs: ["ab"]))
    let stop = try WorkerJSON.decode(TimedCommand.self, from: #"{"now_ms":5,"stop":"ab"}"#.utf8)
    #expect(stop == TimedCommand(.stop(lease: "ab"), nowMs: 5))
    #expect(try WorkerJSON.decode(TimedCommand.self, from: #"{"migrate":"ab"}"#.utf8).command == .unknown)
    #expect(try WorkerJSON.decode(WorkerMessage.self, from: #"{"lease":"ab","outcome":"moved"}"#.utf8) == .unknown)
  }

  @Test(
    "the service's options are read as systemd reads them",
    arguments: [
      ("#P2PNODE_WORKER_OPTIONS=--disk 1\n", []),
      ("P2PNODE_WORKER_OPTIONS=--gpu 1\r\n", ["--gpu", "1"]),
      ("P2PNODE_WORKER_OPTIONS=\"--idle 'run it' \\\n--gpu 1\"\n", ["--idle", "run it", "--gpu", "1"]),
      ("P2PNODE_WORKER_OPTIONS=\"--gpu 1\n", nil),
    ] as [(String, [String]?)])
  func serviceOptions(text: String, options: [String]?) {
    #expect(ServiceOptions.options(in: text) == options)
  }

  @Test("saved options are read back word for word, and the file's other lines stay")
  func savedOptions() throws {
    let path = NSTemporaryDirectory() + UUID().uuidString
    defer { unlink(path) }
    try "# Mine.\nP2PNODE_WORKER_OPTIONS=--gpu 1\nOTHER=1\n".write(toFile: path, atomically: true, encoding: .utf8)
    let options = ["--idle", #"miner --name "it's \ mine" $HOME"#, "--gpu", "0"]
    try ServiceOptions.write(options, to: path)
    #expect(try ServiceOptions.read(from: path) == options)
    #expect(try String(contentsOfFile: path, encoding: .utf8).hasPrefix("# Mine.\nOTHER=1\nP2PNODE_WORKER_OPTIONS="))
  }

  @Test("maintenance is planned in local time, and never guessed")
  func maintenance() throws {
    let berlin = try #require(TimeZone(identifier: "Europe/Berlin"))
    func window(_ start: String, _ duration: String? = nil) throws -> MaintenanceWindow {
      try MaintenanceText.window(start: start, duration: duration, in: berlin, nowMs: 1_798_000_000_000)
    }
    #expect(
      try window("2027-01-05 08:00", "4h") == MaintenanceWindow(startMs: 1_799_132_400_000, endMs: 1_799_146_800_000))
    let shortDay = try window("2027-03-28")
    #expect(shortDay.endMs - shortDay.startMs == TimeSpan.hour * 23)
    #expect(MaintenanceText.describe(shortDay, in: berlin) == "2027-03-28 00:00 to 2027-03-29 00:00 (Europe/Berlin)")
    for (start, duration) in [
      ("05/01/2027", nil), ("2027-02-30", nil), ("2027-01-05 08:00", nil), ("2027-03-28 02:30", "1h"),
      ("2020-01-01", nil),
      ("2027-01-05", "soon"),
    ] as [(String, String?)] {
      #expect(throws: StorageError.self, "\(start)") { try window(start, duration) }
    }
  }
}
