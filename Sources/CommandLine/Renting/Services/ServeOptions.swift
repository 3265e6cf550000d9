import ArgumentParser
import CommandSupport
import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import Serving
import TaskFiles
import WorkerProtocol

/// What can be said of a service beside its task's file, and wins over that.
struct ServeOptions: ParsableArguments {
  /// A replica is drained before it is stopped, so its server has little left to do.
  private static let graceMs: TimeSpan = 10_000
  private static let silenceTimeoutMs: TimeSpan = 30_000
  /// In MiB. A request is kept in memory.
  private static let requestSizes: ClosedRange<UInt16> = 1...1024

  @Option(help: "The service's name (default: the task's, or default).") var name: String?
  @Option(help: ArgumentHelp("Serve this Hugging Face model with vLLM, instead of a task.", valueName: "name"))
  var model: String?
  @Option(help: .template("Serve a template, or start a task with its image and setup.")) var template: String?
  @Option(
    help: ArgumentHelp(
      "The number of replicas, or a range such as 2-5, or 0-1 to sleep (default: 1).", valueName: "count"))
  var replicas: String?
  @Option(help: ArgumentHelp("With a range: the requests per second for each replica.", valueName: "rate"))
  var qps: Double?
  @Option(
    help: ArgumentHelp(
      "With a minimum of 0: the time without requests until it sleeps (default: 15m).", valueName: "span"))
  var sleepAfter: String?
  @Option(help: ArgumentHelp("The budget, such as 50/day. A new service needs one.", valueName: "amount/period"))
  var atMost: String?
  @Option(help: ArgumentHelp("The service's address (default: 127.0.0.1:8000).", valueName: "[ip:]port"))
  var listen: String?
  @Option(help: "The port on which your server listens on each machine.") var port: UInt16?
  @Option(help: ArgumentHelp("The path that shows whether your server is ready (default: /).", valueName: "path"))
  var probe: String?
  @Option(help: ArgumentHelp("How long your server may take to answer the probe (default: 3).", valueName: "seconds"))
  var probeTimeout: String?
  @Option(
    help: ArgumentHelp(
      "The maximum hourly price of a machine (default: a quarter above the plan).", valueName: "amount"))
  var maxPrice: String?
  @Option(help: ArgumentHelp("The size of the largest request (default: 32).", valueName: "MiB")) var maxRequestSize:
    UInt16?
  @Flag(help: "Tell your server, and so its provider, each client's address in X-Forwarded-For.") var forwardAddresses =
    false
  @Flag(help: "Write a line for each request to requests.log in the service's folder.") var logRequests = false
  @Flag(help: "Set Host and Origin to localhost, for a server such as Ollama that refuses other names.")
  var asLocalhost: Bool = false
  @Option(help: "Use only machines in this region, such as EU or FR.") var region: String?
  @Option(help: ArgumentHelp("Use only providers that are at most this far away.", valueName: "milliseconds"))
  var maxRoundTrip: UInt16?
  @Option(help: "GPUs per replica, optionally with a model, such as 2 or H100:8 (default: 1).") var gpus: String?
  @Option(name: .customLong("class"), help: "Acceptable GPU classes or models, separated by commas (default: any).")
  var classes: String?
  @Option(help: "The container image (default: the provider's).") var image: String?
  @OptionGroup var machine: MachineOptions
  @Option(help: ArgumentHelp("How long your server may take to start (default: 20m).", valueName: "span"))
  var startWithin: String?
  @Option(help: ArgumentHelp("How much time to buy at once (default: 30m).", valueName: "span")) var step: String?
  @Option(name: [.long, .customLong("secret")], help: .variable) var env: [String] = []
  @Option(help: .variableFile) var envFile: UserPath?
  @Flag(help: "Start a task even if it seems to need what no machine here has.") var unchecked = false
  @Flag(help: .interruptible) var interruptible = false
  @Option(help: ArgumentHelp("With --interruptible: how many replicas stay firm (default: 0).", valueName: "count"))
  var firmReplicas: Int?
  @Flag(help: .partialMarket) var partialMarket = false

  /// The task of the replicas' jobs.
  func draft(yaml: [UInt8]?, command: String?, _ client: NodeClient, isDryRun: Bool) async throws -> TaskDraft {
    var options = try launchOptions()
    let classes = try await client.call(API.network).gpuClasses
    var server = yaml == nil && command == nil ? try options.loadTemplate(classes: classes) : nil
    if let model {
      server = try modelServer(model, hasTask: yaml != nil, arguments: command, classes: classes)
      options.gpus = gpus ?? "1"
      options.env.append("\(LeaseTool.modelVariable)=\(model)")
    }
    if let server, server.serverCommand == nil {
      throw CommandFailure("that template starts no server. Add a task file, or: -- COMMAND")
    }
    var draft = try await TaskDraft(
      yaml: yaml, command: command, server: server, options, client, for: .service(isDryRun: isDryRun))
    if let model { draft.makeRoom(forModel: model, mayAddGPUs: gpus == nil, classes: classes) }
    return draft
  }

  /// vLLM's template, with further options. Of two options with one name, vLLM takes the last.
  private func modelServer(
    _ model: String, hasTask: Bool, arguments: String?, classes: [NetworkDocument.GPUClassDocument]
  ) throws -> Template {
    guard !hasTask, template == nil, arguments?.hasPrefix("-") != false else {
      throw CommandFailure(
        "--model has its own task, so it takes no task file or template, and only vLLM's options after --")
    }
    guard model.wholeMatch(of: /[^\s-]\S*/) != nil, !model.contains("://") else {
      throw CommandFailure("--model", is: model, allowed: "a name such as Qwen/Qwen2.5-0.5B-Instruct")
    }
    guard port != nil || arguments?.contains(/--port[ =]/) != true else {
      throw CommandFailure("vLLM's --port needs the same --port before --. For the service's own address, use --listen")
    }
    var server = try Template(ShippedTemplates.yaml(of: .vllm), classes: classes)
    if let arguments { server.run += " " + arguments }
    return server
  }

  private func launchOptions() throws -> LaunchOptions {
    var options = try LaunchOptions.parse(["--unattended", "0"])
    options.gpus = gpus
    options.classes = classes
    options.image = image
    options.template = template
    options.step = step
    options.machine = machine
    options.env = env
    options.envFile = envFile
    options.unchecked = unchecked
    options.interruptible = interruptible
    options.partialMarket = partialMarket
    return options
  }

  func budget() throws -> ServiceBudget? { try atMost.map { try ServiceBudget($0, option: "--at-most") } }

  func address() throws -> ServiceAddress? { try listen.map(ServiceAddress.init) }

  func proxyOptions(for draft: TaskDraft) throws -> ProxyOptions {
    if let maxRequestSize, !Self.requestSizes.contains(maxRequestSize) {
      throw CommandFailure(
        "--max-request-size", is: "\(maxRequestSize)", allowed: "1 to \(Self.requestSizes.upperBound)")
    }
    var options = ProxyOptions()
    options.maximumRequestBytes = maxRequestSize.map { Int($0) << 20 }
    options.forwardsAddresses = forwardAddresses
    options.logsRequests = logRequests
    options.posesAsLocalhost = asLocalhost || draft.service.posesAsLocalhost
    return options
  }

  /// The next version of a service, as the task and these options describe it.
  func nextVersion(of service: Service, from draft: TaskDraft) throws -> Service.Version {
    let latest = service.versions.last
    var task = draft.task
    guard !task.run.isEmpty else { throw CommandFailure("the task has no `run` command that starts a server") }
    var role = ReplicaRole(service: service.name, version: (latest?.number ?? 0) + 1, port: try serverPort(of: draft))
    role.region = try region.map(Region.named)
    role.maximumRoundTripMs = maxRoundTrip.map { TimeSpan($0) }

    task.name = "service \(service.name)"
    task.terminalColumns = nil
    task.patienceMs = Self.silenceTimeoutMs
    task.statedGraceMs = min(Self.graceMs, task.longestGraceMs)
    let priceLimit = try priceLimit(for: task, after: latest)
    for index in task.resources.indices {
      task.resources[index].ports = []
      task.resources[index].hourlyMicros = priceLimit ?? task.resources[index].hourlyMicros
    }
    guard firmReplicas == nil || task.acceptsInterruptions else {
      throw CommandFailure("--firm-replicas needs --interruptible; without that, all replicas are firm")
    }
    let policy = try scaling(over: draft.service.scaling ?? latest?.scaling ?? ScalingPolicy())
    role.sleeps = policy.sleepAfterMs != nil
    var version = Service.Version(task: task, role: role, probe: try readinessProbe(of: draft), scaling: policy)
    version.inputsHash = draft.inputsHash
    return version
  }

  /// The limit for all kinds of machine; nil leaves those of the task. An update that names none must not raise it.
  private func priceLimit(for task: JobTask, after latest: Service.Version?) throws -> Int64? {
    if let maxPrice { return try LaunchOptions.amount(maxPrice, "--max-price") }
    guard task.resources.allSatisfy({ $0.hourlyMicros == nil }), let latest else { return nil }
    let formerLimits = latest.task.resources.map(\.hourlyMicros)
    return formerLimits.contains(nil) ? nil : formerLimits.compactMap(\.self).max()
  }

  private func serverPort(of draft: TaskDraft) throws -> Int {
    let opened = Set(draft.task.resources.flatMap(\.ports))
    let found = port.map(Int.init) ?? draft.service.port ?? (opened.count == 1 ? opened.first : nil)
    guard let found, found > 0 else {
      throw CommandFailure(
        "which port does your server listen on? Add --port, or one port under `resources` in the task")
    }
    return found
  }

  private func readinessProbe(of draft: TaskDraft) throws -> ReadinessProbe {
    var stated = draft.service.probe
    stated.path = (probe ?? stated.path).filled(with: draft.variables)
    stated.initialDelayMs = try LaunchOptions.span(startWithin, "--start-within") ?? stated.initialDelayMs
    stated.waitsForDownloads = model != nil || template != nil
    if let probeTimeout {
      guard let seconds = UInt16(probeTimeout), seconds > 0 else {
        throw CommandFailure(
          "--probe-timeout", is: probeTimeout, allowed: "a number of seconds from 1 to \(UInt16.max)")
      }
      stated.timeoutMs = Int64(seconds) * 1000
    }
    stated.body = stated.body?.filled(with: draft.variables)
    stated.headers = stated.headers.map { .init(name: $0.name, value: $0.value.filled(with: draft.variables)) }
    guard stated.path.wholeMatch(of: /\/[!-~]*/) != nil else {
      throw CommandFailure("the probe's path", is: stated.path, allowed: "a path without spaces, such as /health")
    }
    for header in stated.headers {
      let isValid = header.name.wholeMatch(of: /[A-Za-z0-9_-]+/) != nil && !header.value.contains(where: \.isNewline)
      guard isValid else { throw CommandFailure("the probe's header \(header.name.excerpt) is not valid") }
    }
    return stated
  }

  private func scaling(over stated: ScalingPolicy) throws -> ScalingPolicy {
    var policy = stated
    if let replicas {
      let counts = replicas.components(separatedBy: "-").map { Int($0) ?? -1 }
      let maximum = counts[counts.count - 1]
      guard counts.count <= 2, counts[0] >= 0, ScalingPolicy.replicaCounts.contains(maximum) else {
        let allowed = "1 to \(ScalingPolicy.replicaCounts.upperBound), or a range such as 0-1 or 2-5"
        throw CommandFailure("--replicas", is: replicas, allowed: allowed)
      }
      policy.setCounts(minimum: counts[0], maximum: maximum)
    }
    if let quietMs = try LaunchOptions.span(sleepAfter, "--sleep-after") {
      guard policy.sleepAfterMs != nil else {
        throw CommandFailure("--sleep-after needs a minimum of 0, as in --replicas 0-1")
      }
      policy.sleepAfterMs = quietMs
    }
    policy.targetRate = qps ?? policy.targetRate
    guard policy.minimum <= policy.maximum else {
      throw CommandFailure("the minimum number of replicas exceeds the maximum")
    }
    if let firmReplicas, !(0...policy.maximum).contains(firmReplicas) {
      throw CommandFailure(
        "--firm-replicas", is: "\(firmReplicas)", allowed: "0 to \(policy.maximum), the number of replicas")
    }
    policy.firmCount = firmReplicas ?? policy.firmCount
    if let rate = policy.targetRate, !(0.0001...1e6).contains(rate) {
      throw CommandFailure("the requests per second", is: "\(rate)", allowed: "0.0001 to 1000000")
    }
    guard qps == nil || policy.minimum < policy.maximum else {
      throw CommandFailure("--qps needs a range of replicas, such as --replicas 2-5")
    }
    guard policy.minimum == policy.maximum || policy.targetRate != nil else {
      throw CommandFailure(
        "a range of replicas needs the load for each: add --qps, or target_qps_per_replica in the task")
    }
    return policy
  }
}

extension ServiceBudget {
  /// A budget as it is typed, such as `50/day`.
  init(_ text: String, option: String) throws {
    let limit = try TokenRequest(limit: text, option: option)
    guard let periodMs = limit.periodMs else {
      throw CommandFailure(option, is: text, allowed: "an amount per hour, day, week or month, such as 50/day")
    }
    self.init(micros: limit.spendMicros, periodMs: periodMs)
  }
}

/// Where a service listens.
struct ServiceAddress: Equatable {
  var host = "127.0.0.1"
  var port = 8000

  var isLoopback: Bool { host.hasPrefix("127.") || host == "::1" }
}

extension ServiceAddress {
  fileprivate init(_ text: String) throws {
    self.init()
    let match = text.wholeMatch(of: /(?:([0-9.]+):|\[([0-9a-fA-F:.]+)\]:)?([0-9]+)/)
    guard let match, let number = UInt16(match.3), number > 0 else {
      throw CommandFailure("--listen", is: text, allowed: "a port, or an address such as 0.0.0.0:8000 or [::]:8000")
    }
    host = (match.1 ?? match.2).map(String.init) ?? host
    port = Int(number)
  }
}
