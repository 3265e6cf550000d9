import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeServer
import Programs

/// A job before anything is bought: what it will cost, from whom, and when.
struct LaunchPlan {
  /// The plan as programs get it.
  struct Document: Encodable {
    let provider, gpuClass, currency: String
    let gpus, priceMicros, expectedMicros, budgetMicros, stepMs, startMs, endMs, bytes: Int64
    let files: Int
    /// How many machines, each with `gpus` GPUs.
    let nodes: Int
    /// What comes with the GPUs; nil if the provider's profile does not state it.
    let machine: MachineDocument?
    let terms: ProviderTermsDocument?
    let warnings: [String]
  }

  let document: Document
  private var job: Job
  private let variables: [String: String]
  private let client: NodeClient
  private let network: NetworkDocument

  /// - Parameters:
  ///   - yaml: the task; without one the present directory is sent.
  ///   - command: what to run, in the place of the task's `run`.
  ///   - isConfined: whether the task may reach only what is below the present directory, and no variable of this process.
  init(yaml: [UInt8]?, command: String?, _ options: LaunchOptions, _ client: NodeClient, isConfined: Bool) async throws
  {
    for name in ["ssh", "rsync", "git", "setpriv"] where Program.find(name) == nil {
      throw JobError("\(name) is not installed; get it with: apt install openssh-client rsync git util-linux")
    }
    let here = FileManager.default.currentDirectoryPath
    var file = TaskFile(classes: try await client.network().gpuClasses)
    try file.read(yaml ?? Array("workdir: .".utf8))
    file.task.run = command ?? file.task.run
    let (task, variables) = try options.task(
      from: file, environment: isConfined ? [:] : ProcessInfo.processInfo.environment)
    try Self.check(task, below: isConfined ? here : "/")
    let id = Hex.encode(Sodium.randomBytes(count: 4))
    job = Job(
      id: id, task: task, createdMs: CommandInterpreter.systemClock().milliseconds,
      results: "\(here)/\(JobFolder.results)/\(id)")
    let most = try options.atMost.map { try LaunchOptions.amount($0, "--at-most") }
    let market = try await JobMarket(for: job, client)
    (self.client, self.variables, network) = (client, variables, market.network)
    let limit = min(most ?? .max, market.token?.leftMicros ?? .max)
    guard let best = market.candidates.first(where: { market.expectedMicros($0) <= limit }), var piece = best.piece
    else {
      guard let least = market.candidates.map(market.expectedMicros).min() else {
        throw JobError(
          (market.shortfall ?? "no provider that runs a worker has such GPUs free within a day")
            + "; `p2pnode book` shows what there is")
      }
      let amount = "\(Market.Decimal.format(micros: limit)) \(network.currency)"
      throw JobError(
        "the task should cost \(Market.Decimal.format(micros: least)) \(network.currency), and "
          + (limit == most ? "it may cost \(amount)" : "the token has \(amount) left"))
    }
    piece.totalMicros = market.expectedMicros(best)
    (job.budgetMicros, job.currency) = (
      min(limit, most ?? Int64(clamping: 2 * Int128(piece.totalMicros))), network.currency
    )
    (job.token, job.firstProvider) = (market.token?.name, piece.provider)
    let ignored =
      file.ignored.isEmpty
      ? [] : ["Ignored, since it means nothing here: \(file.ignored.sorted().joined(separator: ", "))."]
    document = Document(
      provider: piece.provider, gpuClass: piece.gpuClass, currency: network.currency, gpus: piece.gpus,
      priceMicros: piece.priceMicros,
      expectedMicros: piece.totalMicros, budgetMicros: job.budgetMicros, stepMs: best.machine.stepMs,
      startMs: piece.startMs,
      endMs: piece.startMs + market.placement.preparationMs(on: best.machine) + task.workMs, bytes: market.bytes,
      files: market.files, nodes: task.machineCount, machine: piece.machine, terms: piece.terms,
      warnings: ignored + best.warnings + [piece].deliveryWarnings + [piece].creditWarnings)
  }

  private static func check(_ task: JobTask, below folder: String) throws {
    for mount in task.mounts {
      guard LocalFiles.isPath(mount.source, in: folder) else {
        throw JobError("a path to send", is: mount.source, allowed: "one in \(folder)")
      }
      guard !LocalFiles.isPath(LocalFiles.realPath(UserHome.path) ?? "/", in: mount.source) else {
        throw JobError("a path to send", is: mount.source, allowed: "a project's folder, and not your whole home")
      }
    }
    for port in Set(task.resources.flatMap(\.ports)).sorted() where !isFree(port) {
      throw JobError("a port", is: "\(port)", allowed: "one on which you can listen at 127.0.0.1")
    }
  }

  private static func isFree(_ port: Int) -> Bool {
    let probe = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    defer { close(probe) }
    var (address, yes) = (sockaddr_in(), Int32(1))
    setsockopt(probe, SOL_SOCKET, SO_REUSEADDR, &yes, 4)
    (address.sin_family, address.sin_port, address.sin_addr.s_addr) = (
      sa_family_t(AF_INET), UInt16(port).bigEndian, INADDR_LOOPBACK.bigEndian
    )
    return port > 0
      && withUnsafeBytes(of: address) {
        bind(probe, $0.assumingMemoryBound(to: sockaddr.self).baseAddress, socklen_t($0.count))
      } == 0
  }

  /// The plan for a person.
  var text: String {
    let (plan, words) = (
      document, DocumentText(network: network, now: .zero + job.createdMs, calendar: LocalCalendar(), colours: false)
    )
    let step = Job.micros(hourly: plan.priceMicros * plan.gpus * Int64(plan.nodes), for: plan.stepMs)
    let machines = plan.nodes == 1 ? "" : "\(plan.nodes) machines with "
    let lines = [
      "buys     \(machines)\(plan.gpus) x \(plan.gpuClass) from \(DocumentText.short(plan.provider)) at \(words.money(plan.priceMicros)) per GPU-hour",
      "machine  \(plan.machine.map { words.machine($0) } ?? "unknown")",
      "terms    \(plan.terms.map { words.terms($0) } ?? "unknown")",
      "starts   by \(words.time.short(milliseconds: plan.startMs)), and should end \(words.time.short(milliseconds: plan.endMs))",
      "costs    about \(words.money(plan.expectedMicros)), at most \(words.money(plan.budgetMicros))",
      "steps    of \(DurationText.format(milliseconds: plan.stepMs)) for \(words.money(step)); a step that is bought is owed in full",
      "sends    \(plan.files) file\(plan.files == 1 ? "" : "s"), \((plan.bytes + 999_999) / 1_000_000) MB, which the provider can read",
    ]
    return
      (lines + job.task.mounts.map { "from     \($0.source)" } + [
        "fetches  \(job.task.outputs.joined(separator: ", "))"
      ] + plan.warnings).map(TerminalText.clean).joined(separator: "\n")
  }

  /// Writes the job down, and starts its runner.
  func launch() throws -> JobFolder {
    let folder = JobFolder(job.id, in: DataDirectory(path: client.dataDirectory))
    try folder.create(job, secrets: JobFolder.Secrets(token: client.token, variables: variables.map { [$0, $1] }))
    try folder.resume()
    return folder
  }
}
