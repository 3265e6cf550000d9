import CommandSupport
import Files
import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeFiles
import Programs
import Purchasing
import ServiceProxy
import Serving
import WorkerProtocol

/// A new service, or the next version of one that runs, before anything is bought.
struct ServicePlan {
  let folder: ServiceFolder
  /// The key that was made for it. It is shown once.
  private(set) var newKey: ServiceKey?
  private(set) var version: Service.Version
  private(set) var service: Service
  let draft: TaskDraft
  private let client: NodeClient
  private let proxyOptions: ProxyOptions
  /// Whether an update has to wait until a machine is free.
  private(set) var waitsForMachine = false
  /// Whether the replicas that run are kept, so that at most their number changes.
  private(set) var keepsReplicas = false
  private(set) var addressWarning: String?
  /// The machines that replicas would get now, at most one from each provider, with round trips in milliseconds.
  private(set) var machines: [(plan: PurchasePlan, roundTripMs: TimeSpan)] = []

  init(yaml: [UInt8]?, command: String?, _ options: ServeOptions, _ client: NodeClient, isDryRun: Bool) async throws {
    self.client = client
    draft = try await options.draft(yaml: yaml, command: command, client, isDryRun: isDryRun)
    proxyOptions = try options.proxyOptions(for: draft)
    let directory = DataDirectory(path: client.dataDirectory)
    let knownNames = try ServiceFolder.all(in: directory).map(\.name)
    // The task of `--model` is the program's own, so its name is not the service's.
    let taskName = options.model == nil ? draft.task.name : ""
    let name = options.name ?? Self.serviceName(forTask: taskName, among: knownNames)
    guard let folder = ServiceFolder(name, in: directory) else {
      throw CommandFailure(
        "the service's name", is: name, allowed: "up to 23 lowercase letters, digits and hyphens; use --name")
    }
    self.folder = folder

    if folder.exists, !folder.isDone {
      service = try Self.running(in: folder, options)
    } else {
      let address = try options.address() ?? ServiceAddress()
      service = try await Self.newService(name, at: address, options, client)
      let usersWarning = try await Self.tryAddress(of: service)
      addressWarning = try TunnelPorts().warning(aboutListeningAt: address)
      // Stopping is the way to change the address, and must neither lock out the clients nor open the service.
      let formerHash = folder.exists ? try folder.service().keyHash : nil
      let keptHash = try ServiceKey.stated()?.hash ?? formerHash
      newKey = keptHash == nil && !address.isLoopback ? .random() : nil
      service.keyHash = keptHash ?? newKey?.hash
      if service.keyHash == nil { addressWarning = addressWarning ?? usersWarning }
    }
    version = try options.nextVersion(of: service, from: draft)
    if let latest = service.versions.last, version.runsTheSame(as: latest),
      try folder.state().fleet.target(of: service) == latest
    {
      let scaling = version.scaling
      version = latest
      version.scaling = scaling
      keepsReplicas = true
    } else {
      try await findMachines()
    }
    if version.firmCount > 0, version.confirmedFirmPriceMicros == nil { try await priceFirmReplicas() }
  }

  var isUpdate: Bool { !service.versions.isEmpty }
  /// What the least number of replicas is expected to cost an hour.
  var hourlyMicros: Int64 {
    let firmCount = min(version.firmCount, version.scaling.minimum)
    let firmMicros = (version.confirmedFirmPriceMicros ?? 0) * Int64(firmCount * version.task.machineCount)
    return firmMicros + version.hourlyMicros * Int64(version.scaling.minimum - firmCount)
  }

  func money(_ micros: Int64) -> String { "\(Market.Decimal.format(micros: micros)) \(service.currency)" }

  /// A task's name in the characters that a service's name may have.
  static func serviceName(forTask name: String, among knownNames: [String]) -> String {
    func hyphenated(_ text: String) -> String { text.lowercased().replacing(/[^a-z0-9]+/, with: "-") }

    // Earlier versions did not transliterate, and the same task must still update the service that they started.
    if knownNames.contains(hyphenated(name)) { return hyphenated(name) }
    let latin = name.applyingTransform(StringTransform("Any-Latin; Latin-ASCII"), reverse: false) ?? name
    let newName = hyphenated(latin).trimmingPrefix("-")
    return newName.isEmpty ? "default" : String(newName)
  }

  private static func newService(
    _ name: String, at address: ServiceAddress, _ options: ServeOptions, _ client: NodeClient
  ) async throws -> Service {
    guard let budget = try options.budget() else {
      throw CommandFailure("a service needs a budget, such as --at-most 50/day")
    }
    let currency = try await client.call(API.network).currency
    return Service(name: name, host: address.host, port: address.port, budget: budget, currency: currency)
  }

  /// - Returns: a warning if other users could reach it there without a key.
  private static func tryAddress(of service: Service) async throws -> String? {
    do {
      let proxy = try await ServiceProxy(host: service.host, port: service.port, isKey: nil)
      let warning = proxy.warning
      try await proxy.close()
      return warning
    } catch {
      throw CommandFailure(
        "cannot listen on \(service.url): \(ServiceProxy.reason(error)). Choose another address with --listen")
    }
  }

  private static func running(in folder: ServiceFolder, _ options: ServeOptions) throws -> Service {
    let service = try folder.service()
    guard !folder.isToStop else {
      throw CommandFailure("service \(service.name) is still stopping; try again in a moment")
    }
    let keepsAddress = try options.address().map { $0 == ServiceAddress(host: service.host, port: service.port) }
    let keepsKey = try ServiceKey.stated().map { $0.hash == service.keyHash }
    guard keepsAddress != false, keepsKey != false else {
      throw CommandFailure(
        "service \(service.name) is running, and an update keeps its address and key. Choose another --name, "
          + "or first run: p2pnode service \(service.name) stop")
    }
    if let budget = try options.budget(), budget != service.budget {
      throw CommandFailure(
        "service \(service.name) is running with another budget. Leave out --at-most, or first run: "
          + "p2pnode service \(service.name) budget \(options.atMost ?? "")")
    }
    return service
  }

  private mutating func findMachines() async throws {
    var request = service.job("", of: version, results: "", now: 0).machineRequest
    request.environment = RegistryLogin(environment: draft.variables)?.environment
    var found = try await CatchUpWait.retrying { [client, request] in
      try await client.plans(for: request, tell: PurchasePlans.showProgress)
    }
    if found.plans.isEmpty {
      request.startsNow = false
      found = try await client.plans(for: request)
      guard !found.plans.isEmpty else { throw CommandFailure(found.failure) }
      guard isUpdate else { throw CommandFailure("no suitable machine is free now") }
      waitsForMachine = true
    }
    let roundTrips = try await client.roundTrips(to: found.plans.map(\.terms.provider))
    let ranked = version.role.ranking(found.plans, roundTrips: roundTrips, taken: [])
    let best = ranked.distinct(by: \.terms.provider).prefix(version.scaling.minimum)
    guard !best.isEmpty else {
      let nearest = roundTrips.values.min().map { "the nearest provider of such machines is \($0) ms away" }
      throw CommandFailure(nearest ?? "no provider of such machines answers a ping")
    }
    machines = best.map { ($0, roundTrips[$0.terms.provider] ?? 0) }
    version.hourlyMicros = best.reduce(0) { $0 + $1.hourlyMicros } / Int64(best.count)
    version.confirmedPriceMicros = best.map { $0.quote.atFirmPrice($0.terms.priceMicros * $0.terms.gpus) }.max()
    let firstStepsMicros = Billing.micros(hourly: hourlyMicros, for: best[0].terms.durationMs)
    guard firstStepsMicros <= service.budget.micros else {
      throw CommandFailure("the replicas' first steps cost \(money(firstStepsMicros)), which exceeds the budget")
    }
  }

  private mutating func priceFirmReplicas() async throws {
    let request = service.job("", of: version.firm, results: "", now: 0).machineRequest
    let found = try await client.plans(for: request)
    guard !found.plans.isEmpty else {
      throw CommandFailure("no machine is free for the firm replicas: \(found.failure)")
    }
    version.confirmedFirmPriceMicros = found.plans.prefix(version.firmCount).map {
      $0.terms.priceMicros * $0.terms.gpus
    }.max()
  }

  // MARK: Starting

  /// Writes the version down, and starts the service's runner.
  mutating func start() async throws {
    let token = isUpdate ? try tokenOfRunningService() : try await beginService()
    service.options = proxyOptions
    guard !keepsReplicas else {
      service.versions[service.versions.count - 1] = version
      try folder.record.save(service)
      return try folder.resume()
    }
    let target = folder.version(version.number)
    try Program.remove(target.file(""))
    try Folder.create(target.file("private"))
    try target.captureFiles(of: version.task)
    try target.secrets.save(JobFolder.Secrets(token: token, variables: draft.variables, for: version.task))

    // The runner may be starting a replica of the version that was the latest until now.
    let fleet = try folder.state().fleet
    let used = fleet.replicas.map(\.version) + [fleet.provenVersion, service.versions.last?.number].compactMap { $0 }
    service.versions = service.versions.filter { used.contains($0.number) } + [version]
    try folder.record.save(service)
    for unused in folder.versionFolders where service.version(unused.number) == nil {
      try Program.remove(unused.file(""))
    }
    try folder.resume()
  }

  /// - Returns: the secret of its token.
  private mutating func beginService() async throws -> String? {
    var request = TokenRequest(spendMicros: service.budget.micros)
    request.periodMs = service.budget.periodMs
    request.name = "\(service.name)-\(JobFolder.newID())"
    let token = try await client.call(API.createToken, body: request)
    service.token = token.name
    // The outputs of an earlier service of this name stay.
    for name in ["service.json", "state.json", "stop"] { try WholeFile.remove(folder.file(name)) }
    try Folder.create(folder.file(""))
    try WholeFile.replace(folder.file("log"), with: "")
    return token.secret
  }

  /// Without its token, a replica would buy with the owner's rights and no limit.
  private func tokenOfRunningService() throws -> String {
    let secrets = try service.versions.last.flatMap { try folder.version($0.number).secrets.load() }
    guard try folder.service() == service, let token = secrets?.token else {
      throw CommandFailure("service \(service.name) has changed meanwhile; run the command again")
    }
    return token
  }
}
