import CommandSupport
import Foundation
import Jobs
import NodeAPI
import NodeClient
import NodeCrypto
import NodeFiles
import Programs
import ServiceProxy
import Serving

/// Runs a service's proxy, and carries out the effects of its ``ServiceCore``, in a process of its own.
actor ServiceRunner: Runner {
  typealias Core = ServiceCore

  private let folder: ServiceFolder
  private let owner: NodeClient
  private var proxy: ServiceProxy?

  private init(_ folder: ServiceFolder) {
    self.folder = folder
    owner = NodeClient(dataDirectory: folder.directory.path)
  }

  static func run(_ folder: ServiceFolder) async throws {
    try await folder.runner.runAsOnlyRunner {
      guard !folder.isDone else { return }
      OpenFileLimit.raise()
      try folder.directory.makeCurrent()
      let core = try ServiceCore(folder.service(), state: folder.state(), now: .now)
      await ServiceRunner(folder).drive(core)
    }
  }

  func perform(_ effect: ServiceEffect) async throws -> ServiceEvent? {
    switch effect {
    case .readFunds(let token, let providers): return .funds(try await funds(of: token, with: providers))
    case .observe(let jobs): return .observed(try await observe(jobs))
    case .listen(let service):
      proxy = try await Self.listen(for: service)
      return .listening
    case .route(let routes, let options, let waking):
      try await proxy?.route(to: routes.map(route), options: options, waking: waking)
      if let lines = try await proxy?.takeRequestLog() { try folder.logRequests(lines) }
    case .measureRoundTrips(let providers): return .roundTrips(try await owner.roundTrips(to: providers))
    case .store(let state):
      try folder.stateFile.publish(state)
      return .stored(state)
    case .launch(let id, let version, let service, let createdMs):
      try launch(service.job(id, of: version, results: folder.file("results/\(id)"), now: createdMs), version.number)
    case .stopJob(let id):
      if !job(id).isToStop { try job(id).requestStop() }
    case .requestStop: try folder.requestStop()
    case .log(let line): try folder.log(line)
    case .close(let token, let closingMessage):
      if let token { _ = try await owner.call(API.revokeToken, token) }
      try await proxy.take()?.close()
      // A full disk must not keep the service from ending.
      try? folder.log(closingMessage)
      try folder.markDone()
      return .closed
    }
    return nil
  }

  private func job(_ id: JobID) -> JobFolder { JobFolder(id, in: folder.directory) }

  // MARK: Reading

  private func funds(of tokenName: String, with providers: [NodeID]) async throws -> ServiceFunds {
    let token = try await owner.call(API.tokens).first { $0.name == tokenName }
    var credit = CreditOutlook()
    for provider in providers {
      // A provider that has not stated its terms yet has no account, or no credit in it.
      guard let account = try? await owner.account(with: provider), account.credit != nil else { continue }
      credit.spareCoverMicros[provider] = account.spareCoverMicros
    }
    return ServiceFunds(token: token, credit: credit)
  }

  private func observe(_ jobs: [JobID]) async throws -> ServiceObservation {
    var seen = ServiceObservation(unusedJobID: JobFolder.newID())
    seen.service = try? folder.service()
    seen.isStopRequested = folder.isToStop
    seen.traffic = try await proxy?.traffic() ?? Traffic()
    for id in jobs {
      do {
        seen.jobs[id] = try job(id).record.load().map { .found($0, isStopRequested: job(id).isToStop) } ?? .missing
      } catch {
        seen.jobs[id] = .damaged("\(error)")
      }
    }
    return seen
  }

  // MARK: The proxy

  private static func listen(for service: Service) async throws -> ServiceProxy {
    var isKey: ServiceProxy.KeyCheck?
    if let hash = service.keyHash { isKey = { ServiceKey(text: $0).hash == hash } }
    do { return try await ServiceProxy(host: service.host, port: service.port, isKey: isKey) } catch {
      throw CommandFailure("it cannot listen on \(service.url): \(ServiceProxy.reason(error))")
    }
  }

  private func route(_ replica: ReplicaRoute) -> ServiceProxy.Route {
    ServiceProxy.Route(
      name: replica.job.text, socket: job(replica.job).serverSocket, machineSocket: job(replica.job).machineSocket,
      probe: replica.probe, isDraining: replica.isDraining)
  }

  // MARK: The jobs

  private func launch(_ replica: Job, _ version: Int) throws {
    let source = folder.version(version)
    guard let secrets = try source.secrets.load() else {
      throw CommandFailure("the files of version \(version) are missing from \(source.file(""))")
    }
    let target = job(replica.id)
    try target.shareFiles(of: source)
    try target.create(replica, secrets: secrets)
    try target.resume()
  }
}
