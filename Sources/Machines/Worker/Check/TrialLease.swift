import Files
import Foundation
import GPUChecks
import Market
import Programs
import WorkerCore
import WorkerProtocol

/// A lease that the worker gives itself. It is started by the same code as a renter's, and used as a renter would.
struct TrialLease {
  /// The parts of a trial, in their order.
  enum Step: String {
    case image, container, gpus = "GPUs", ssh, rsync, internet
    case cleanup

    var name: String { CheckFinding.trialPrefix + rawValue }
  }

  /// What the ids of trials begin with. No renter's lease has such an id.
  static let idPrefix = "trial-"

  private let shared: WorkerContext
  private let runner: LeaseRunner
  private let isMapped: Bool
  private let cancellation = Program.Cancellation()

  /// - Parameter isMapped: whether it runs in a user namespace.
  init(_ shared: WorkerContext, isMapped: Bool) {
    self.isMapped = isMapped
    self.shared = shared
    runner = LeaseRunner(WorkerLeaseID(Self.idPrefix + String(UInt32.random(in: .min ... .max), radix: 16)), shared)
  }

  private var settings: WorkerSettings { shared.settings }
  /// The renter's side of the trial: its key, ssh configuration and files.
  private var client: String { runner.folder.path + "/client" }

  /// Runs the steps up to the first that fails, and wipes the lease. The caller releases the ``TrialClaim``.
  func run(on ids: [String]) -> [CheckFinding] {
    let gpus = shared.machine.gpus.filter { $0.observed.isForRent && ids.contains($0.id) }
    var steps: [(Step, () throws -> String)] = [
      (.image, fetchImage), (.container, { try start(on: gpus) }), (.gpus, { try check(gpus) }), (.ssh, logIn),
      (.rsync, copyFiles),
    ]
    if InternetProbe(settings) != nil || registry != nil { steps.append((.internet, reachInternet)) }
    var findings: [CheckFinding] = []
    for (step, action) in steps where findings.last?.verdict != .failed {
      do { findings.append(CheckFinding(step.name, .ok, try action())) } catch { findings.append(failure(step, error)) }
    }
    if findings.last?.verdict != .failed {
      findings += destinationWarnings()
      if settings.standIns == nil {
        if !findings.contains(.sparedGPUs) { findings += measure(gpus) }
        findings += warnings(tried: gpus)
      }
    }
    do { try wipeTrials() } catch { findings.append(failure(.cleanup, error)) }
    return findings
  }

  private func failure(_ step: Step, _ error: any Error) -> CheckFinding {
    let cause = "\(error)"
    return CheckFinding(step.name, .failed, cause, fix: TrialAdvice.fix(for: cause, at: step, settings: settings))
  }

  /// Also removes earlier trials, which a crash or a broken engine may have left.
  private func wipeTrials() throws {
    let folders = try LeaseFolder.all(in: settings.storage).map(\.id).filter(\.isTrial)
    for id in folders { try LeaseRunner(id, shared).wipeNow(keepsWorkspace: false) }
    if try LeaseFolder.all(in: settings.storage).isEmpty { try shared.tools.removeFormer() }
  }

  // MARK: Steps

  private func fetchImage() throws -> String {
    try shared.images.fetch(settings.images[0], login: nil, isKnown: false, cancellation) { $0 }
  }

  private func start(on gpus: [MachineGPU]) throws -> String {
    try Folder.create(client)
    try Program.run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", client + "/key"])
    let key = try String(contentsOfFile: client + "/key.pub", encoding: .utf8).trimmingCharacters(in: .newlines)
    shared.trialClaim.set(Set(gpus.map(\.id)))
    let deadline = ContinuousClock.now + .seconds(60)
    while let busy = gpus.first(where: { shared.idle.runs(on: $0.id) }) {
      guard ContinuousClock.now < deadline else { throw StorageError("idle work did not release \(busy.id)") }
      poll(nil, 0, 100)
    }
    let container = MadeContainer(setup: LeaseSetupDocument(keys: [key]), image: settings.images[0])
    try shared.namespaces.assignIDs(to: runner.folder, isMapped: isMapped)
    try runner.launch(container, for: .trial, on: gpus, cancellation)
    return "it runs with its disk, limits and firewall"
  }

  private func check(_ gpus: [MachineGPU]) throws -> String {
    guard !gpus.isEmpty else { return CheckFinding.noFreeGPU.detail }
    let named: GPUCheckDocument = try WorkerJSON.decode(from: runner.checkGPUs(seed: nil))
    guard named.isInUse != true else { return CheckFinding.sparedGPUs.detail }
    let seed = UInt64.random(in: CapacityCheck.seeds)
    try Self.verify(runner.checkGPUs(seed: seed), of: gpus.map(\.id), seed: seed)
    return "the container sees \(gpus.count), and each passes the capacity check"
  }

  /// - Parameter answer: that of the service `check`.
  static func verify(_ answer: [UInt8], of ids: [String], seed: UInt64) throws {
    let line = answer.prefix { $0 != UInt8(ascii: "\n") }
    let found = try WorkerJSON.decode(GPUCheckDocument.self, from: line)
    try verify(found, products: answer.dropFirst(line.count + 1), of: ids, seed: seed)
  }

  /// Checks that a container sees exactly these GPUs, and that each has computed its product.
  static func verify(_ found: GPUCheckDocument, products: ArraySlice<UInt8>, of ids: [String], seed: UInt64) throws {
    if let problem = found.problem { throw StorageError(problem) }
    guard Set(found.gpus.map(\.id)) == Set(ids) else {
      let seen = found.gpus.isEmpty ? "no GPU" : found.gpus.map(\.id).joined(separator: ", ")
      throw StorageError("the container sees \(seen) instead of \(ids.joined(separator: ", "))")
    }
    let wrong = CapacityCheck.wrongProducts(
      in: products, gpus: ids.count, seed: seed, secret: .random(in: .min ... .max))
    guard wrong == 0 else { throw StorageError("wrong results from \(wrong) of \(ids.count) GPUs") }
  }

  private func logIn() throws -> String {
    guard let live = runner.live else { throw StorageError("the container exited") }
    let engine = runner.engine.command
    let relay =
      settings.isSandbox
      ? [engine.program] + engine.options + runner.inside("--ssh")
      : ["nsenter", "--net=/proc/\(live.process)/ns/net", settings.program, "inside", "--ssh"]
    let configuration = """
      User root
      IdentityFile "\(client)/key"
      IdentitiesOnly yes
      IdentityAgent none
      BatchMode yes
      LogLevel ERROR
      StrictHostKeyChecking no
      UserKnownHostsFile /dev/null
      ProxyCommand \(relay.map(\.shellWord).joined(separator: " "))

      """
    try WholeFile.replace(client + "/config", with: configuration.replacing("%", with: "%%"))
    let answer = try shell("echo $((6 * 7))")
    guard answer.hasSuffix("42\n") else {
      throw StorageError("a test command printed unexpected output: \"\(answer.prefix(80))\"")
    }
    return "a command runs"
  }

  private func shell(_ command: String) throws -> String {
    try Program.run("ssh", ["-F", client + "/config", "trial", command])
  }

  /// Copies a file in and out, with the options that jobs depend on.
  private func copyFiles() throws -> String {
    let bytes = (0..<65_536).map { _ in UInt8.random(in: .min ... .max) }
    try WholeFile.replace(client + "/sent", with: bytes)
    let options = [
      "--mkpath", "--protect-args", "--rsh", "ssh -F \"\(client)/config\"",
      "--rsync-path", "PATH=\(ContainerFiles.tools)/bin:$PATH rsync",
    ]
    try Program.run("rsync", options + [client + "/sent", "trial:trial/file"])
    try Program.run("rsync", options + ["trial:/workspace/trial/file", client + "/received"])
    guard try WholeFile.readIfPresent(client + "/received") == bytes else {
      throw StorageError("the file was corrupted in transit")
    }
    return "a file can be uploaded and downloaded"
  }

  /// A host that this machine contacts anyway; nil if leases are not meant to reach it.
  private var registry: (host: String, port: UInt16)? {
    let image = settings.images[0]
    guard settings.standIns == nil, settings.currentLimits.internet == .open, ImageName.isPublic(image) else {
      return nil
    }
    let port = ImageName.registry(of: image).split(separator: ":").dropFirst().first.flatMap { UInt16($0) }
    return (ImageName.registryHost(of: image), port ?? 443)
  }

  private func reachInternet() throws -> String {
    if let probe = InternetProbe(settings), runner.live?.network.passes(probe.isAnswered) != true {
      throw StorageError("leases get no answer from the DNS server \(probe.servers.joined(separator: " or "))")
    }
    // A registry that is down says nothing about leases.
    guard let (host, port) = registry, (try? InsideNetwork.probe(host, port: port)) == .open else {
      return "no obstacle was found"
    }
    let answer = try? runner.engine.run(runner.inside("--connect", host, "--port", "\(port)"))
    guard answer == InsideNetwork.Probe.open.rawValue else {
      throw StorageError("this machine can connect to \(host), and its leases cannot")
    }
    return "leases can connect to \(host)"
  }

  // MARK: What does not stop sales

  private func measure(_ gpus: [MachineGPU]) -> [CheckFinding] {
    guard !gpus.isEmpty else { return [] }
    do {
      let answer = try runner.engine.run(runner.inside("--measure"), within: InsideTrial.timeLimit)
      return [try .speeds(of: gpus.map(\.document), in: Array(answer.utf8))]
    } catch {
      return [.unmeasured(because: error)]
    }
  }

  private func warnings(tried gpus: [MachineGPU]) -> [CheckFinding] {
    var warnings: [CheckFinding] = []
    let image = settings.images[0]
    let lookUp = "for name in python3 pip git; do command -v $name > /dev/null || echo $name; done"
    if let missing = try? shell(lookUp).split(separator: "\n"), !missing.isEmpty {
      let detail = "\(image) lacks \(missing.joined(separator: ", ")), which jobs expect in the default image"
      let fix = "put --image \(SoftwareTable().defaultImage) first"
      warnings.append(warning(Step.image.rawValue, detail, fix: fix))
    }
    warnings += KnownEscape.warnings(for: settings)
    if gpus.contains(where: { $0.access == .dockerOption }) {
      let detail = "with docker's --gpus, a reload of systemd can take the GPUs away from running leases"
      let fix = "use docker 28.2 or later, and run " + CDIDevices.generateCommand()
      warnings.append(warning(Step.gpus.rawValue, detail, fix: fix))
    }
    return warnings
  }

  private func warning(_ name: String, _ detail: String, fix: String) -> CheckFinding {
    CheckFinding(CheckFinding.trialPrefix + name, .warning, detail, fix: fix)
  }

  private func destinationWarnings() -> [CheckFinding] {
    let unknown = Destination.resolve(settings.guards.destinations).filter(\.value.isEmpty).keys.sorted()
    return unknown.map { warning("DNS", "\($0) has no IPv4 address", fix: "check the names after --only-to") }
  }

}

extension WorkerLeaseID {
  /// Whether the worker has made it up for a trial of its machine.
  var isTrial: Bool { text.hasPrefix(TrialLease.idPrefix) }
}
