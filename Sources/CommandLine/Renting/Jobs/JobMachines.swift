import CommandSupport
import Files
import Foundation
import Jobs
import Market
import NodeAPI
import NodeCrypto
import NodeFiles
import SystemPackage

/// Does a job's ``MachineWork``, with a ``JobShell`` for each of its machines.
actor JobMachines {
  /// For how long after its end the node certainly knows a lease, in milliseconds.
  private static let leaseMemoryMs: TimeSpan = 156 * 3_600_000

  private let folder: JobFolder
  /// A socket's path is limited to 107 bytes, so the job's folder is named by a descriptor of this process.
  private let folderDescriptor: Int32
  private var isConfigured = false
  /// By rank, the name under which the shared connection was opened. Commands find that connection by this name.
  private var connectedHosts: [Int: String] = [:]

  init(_ folder: JobFolder) throws {
    self.folder = folder
    folderDescriptor = try FileDescriptor(opening: folder.file(""), .readOnly, .directory).rawValue
  }

  deinit { close(folderDescriptor) }

  /// Writes ssh's settings once. A full disk must not keep the runner from starting, since it may have leases to end.
  func writeConfiguration() throws {
    guard !isConfigured else { return }
    try SSHHosts(folder.directory).writeForPrograms(
      to: folder.file("ssh_config"), socketFolder: "/proc/\(getpid())/fd/\(folderDescriptor)")
    isConfigured = true
  }

  /// - Throws: only for a fault of this computer.
  func run(_ work: MachineWork, for job: Job) async throws -> WorkResult {
    let shells = shells(of: job)
    do {
      switch work {
      case .copyBuckets:
        for bucket in job.task.buckets ?? [] where bucket.route != .direct { try await bucket.refreshLocalCopy() }
      case .connect(let rank):
        connectedHosts[rank] = shells[rank].host
        defer { connectedHosts[rank] = nil }
        try await shells[rank].connect()
      case .look(let seconds): return .snapshots(await look(at: shells, signalInSeconds: seconds))
      case .upload(let ranks, let fresh):
        var peers: [MachineGroup.Peer] = []
        for shell in shells where shell.isInGroup { peers.append(try await shell.peer()) }
        for rank in ranks { try await shells[rank].sendFiles(isFirstTime: fresh.contains(rank), peers: peers) }
      case .start(let rank, let seconds): return .started(try await shells[rank].start(signalInSeconds: seconds))
      case .fetch(let isLast):
        try await fetchOutputs(of: job, from: shells, isLast: isLast)
        if isLast, job.task.fetchesNewFiles { return try await fetchNewFiles(from: shells, isLast: true) }
      case .fetchNewFiles: return try await fetchNewFiles(from: shells, isLast: false)
      case .listStrayFiles: return .strayFiles(try await shells[0].strayFiles())
      case .preserveStrayFiles: try await shells[0].run(shells[0].scripts.preserveStrayFiles(outputs: job.task.outputs))
      case .trimLogs: try await shells[0].run(shells[0].scripts.discardLog(before: shells[0].member.logBytes))
      }
      return .done
    } catch let error as CommandFailure {
      return .failed(WorkFailure(error.description, isRentersFault: error.isRentersFault))
    }
  }

  /// By rank.
  private func shells(of job: Job) -> [JobShell] {
    guard let machine = job.machines.last else { return [] }
    let now = SystemClock.now
    return machine.members.enumerated().map { rank, member in
      // The node follows a lease into its extensions.
      let lease = member.lease(at: now - Self.leaseMemoryMs)?.id.short(16) ?? ""
      let host = connectedHosts[rank] ?? LeaseDocument.hostPrefix + lease
      return JobShell(folder: folder, job: job, machine: machine, rank: rank, host: host)
    }
  }

  private func look(at shells: [JobShell], signalInSeconds: Int64) async -> [Result<TaskSnapshot, WorkFailure>] {
    await withTaskGroup(of: (rank: Int, result: Result<TaskSnapshot, WorkFailure>).self) { group in
      for shell in shells {
        group.addTask {
          do {
            let snapshot = try await shell.look(signalInSeconds: signalInSeconds)
            return (shell.rank, .success(snapshot))
          } catch {
            return (shell.rank, .failure(WorkFailure("\(error)")))
          }
        }
      }
      var results: [Int: Result<TaskSnapshot, WorkFailure>] = [:]
      for await (rank, result) in group { results[rank] = result }
      return shells.map { results[$0.rank] ?? .failure(WorkFailure("the machine has not answered")) }
    }
  }

  private func fetchNewFiles(from shells: [JobShell], isLast: Bool) async throws -> WorkResult {
    var remainders: [String] = []
    for shell in shells {
      guard let remainder = try await shell.fetchNewFiles(isLast: isLast) else { continue }
      remainders.append(shell.isInGroup ? "\(remainder) on rank \(shell.rank)" : remainder)
    }
    return .strayFiles(remainders)
  }

  private func fetchOutputs(of job: Job, from shells: [JobShell], isLast: Bool) async throws {
    let start = ContinuousClock.now
    var failure: CommandFailure?
    for shell in shells {
      do { try await shell.fetch(showsProgress: isLast) } catch let error as CommandFailure {
        failure = failure ?? error
      }
    }
    for bucket in job.task.buckets ?? [] where bucket.route == .throughRenter {
      for outbox in job.outboxes(of: bucket) {
        let ageSeconds = start.duration(to: .now).components.seconds + Bucket.settlingSeconds
        try await bucket.upload(from: outbox, olderThan: isLast ? nil : ageSeconds)
      }
    }
    if let failure { throw failure }
  }
}
