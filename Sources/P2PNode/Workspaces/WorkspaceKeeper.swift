import Files
import Foundation
import Jobs
import NodeAPI
import NodeClient
import NodeFiles
import Workspaces

/// Restores a workspace to its machine and saves it from there, until its lease is over.
///
/// Each step follows from the workspace's folder and the node's leases. So a keeper can be killed at any moment, and the
/// next one continues.
struct WorkspaceKeeper {
  private static let savePause = Duration.seconds(300)
  private static let retryPause = Duration.seconds(10)
  /// How long before the end of a lease the files are saved once more, in case they cannot be fetched afterwards.
  private static let lastSaveLeadMs: Int64 = 120_000
  /// How long a newer rental waits for the former machine. A node that has just started has yet to reach its provider.
  private static let formerMachinePatience = Duration.seconds(30)

  private let folder: WorkspaceFolder
  private let client: NodeClient
  private var status: WorkspaceFolder.Status
  private var nextTransfer = ContinuousClock.now
  /// The end of the lease before which the files have been saved.
  private var savedBeforeEndMs: Int64?

  private init(_ folder: WorkspaceFolder, _ status: WorkspaceFolder.Status) {
    self.folder = folder
    self.status = status
    client = NodeClient(dataDirectory: folder.directory.path)
  }

  static func run(_ folder: WorkspaceFolder) async throws {
    try await folder.keeper.runIfAlone {
      try SSHHosts(folder.directory).writeForPrograms(to: folder.file("ssh_config"))
      while let status = try folder.unfinishedStatus() {
        var keeper = WorkspaceKeeper(folder, status)
        try await keeper.followRental()
      }
    }
  }

  private mutating func followRental() async throws {
    var deadline: ContinuousClock.Instant?
    while status.state != .stopped {
      // A newer rental does not wait for this machine, which gets a short time to answer.
      let isReplaced = try folder.status()?.rental != status.rental
      if isReplaced, deadline == nil { deadline = .now + Self.formerMachinePatience }
      do {
        let lease = try await client.leaseWithMachine(of: status.lease)
        try update { $0.lease = lease.id }
        if lease.isOver || isReplaced {
          try await finish(lease, isLastChance: deadline.map { $0 <= .now } ?? false)
        } else {
          try await tend(lease)
        }
      } catch NodeClientError.problem(let problem) where problem.status == 404 {
        try stop(problem: status.isRestored ? "the node no longer knows its last lease" : nil)
      } catch NodeClientError.timeout {
        // The computer or the node has slept.
      }
      if status.state != .stopped { try await Task.sleep(for: .milliseconds(500)) }
    }
  }

  // MARK: During the lease

  private mutating func tend(_ lease: LeaseDocument) async throws {
    let isUsable = lease.state == .ready && lease.download == nil
    if folder.isAsked(to: .stop) {
      // A paused machine can be read only after its end.
      let hasUnsavedFiles = isUsable && status.isRestored
      if !hasUnsavedFiles {
        try await end(lease)
      } else if try await save(from: lease) {
        try await end(lease)
      } else {
        try folder.forget(.stop)
      }
      return
    }
    let isAskedToSave = folder.isAsked(to: .save)
    let nowMs = CommandInterpreter.systemClock().milliseconds
    let isEnding = lease.extendedBy == nil && nowMs >= lease.endMs - Self.lastSaveLeadMs
    let isDue = isAskedToSave || .now >= nextTransfer || (isEnding && savedBeforeEndMs != lease.endMs)
    guard isDue else { return }
    if !isUsable {
      if isAskedToSave { try update { $0.problem = "lease \(lease.name) is \(lease.state.rawValue)" } }
    } else if status.isRestored {
      try await save(from: lease)
    } else {
      try await restore(to: lease, .once)
    }
    if isUsable, isEnding { savedBeforeEndMs = lease.endMs }
    if isAskedToSave { try folder.forget(.save) }
  }

  private mutating func end(_ lease: LeaseDocument) async throws {
    do {
      _ = try await client.call(API.endLease, lease.id, body: LeaseNote(note: nil))
    } catch NodeClientError.problem(let problem) {
      guard try await !client.call(API.lease, lease.id).isOver else { return }
      try update { $0.problem = problem.detail }
      try folder.forget(.stop)
    }
  }

  // MARK: After the lease

  /// Saves the files as the machine has left them, for as long as its provider keeps them.
  private mutating func finish(_ lease: LeaseDocument, isLastChance: Bool) async throws {
    guard status.isRestored else { return try stop(problem: nil) }
    guard !lease.isOver || lease.fetchEndMs != nil else {
      return try stop(problem: "the provider no longer has the files of lease \(lease.name)")
    }
    guard status.state != .stopping || .now >= nextTransfer || isLastChance else { return }
    let isSaved = try await save(from: lease)
    guard isSaved || isLastChance else { return }
    try stop(problem: status.problem)
  }

  private mutating func stop(problem: String?) throws {
    try update { status in
      status.state = .stopped
      status.problem = problem
    }
    guard try folder.status()?.rental == status.rental else { return }
    for wish in WorkspaceFolder.Wish.allCases { try folder.forget(wish) }
  }

  // MARK: Transfers

  private mutating func restore(to lease: LeaseDocument, _ manner: Mirror.Restoring) async throws {
    try update { $0.state = .restoring }
    let remote = remote(on: lease)
    let failure = await transfer { try await $0.restore(to: remote, manner, log: $1) }
    try update { status in
      status.isRestored = status.isRestored || failure == nil
      status.state = status.isRestored ? .running : .waiting
      status.problem = failure.map { "restoring failed: \($0)" }
    }
  }

  /// - Returns: whether the saved copy now has the machine's files.
  @discardableResult
  private mutating func save(from lease: LeaseDocument, mayRestore: Bool = true) async throws -> Bool {
    try update { $0.state = lease.isOver ? .stopping : .saving }
    let remote = remote(on: lease)
    let failure = await transfer { try await $0.save(from: remote, log: $1) }
    if failure as? MirrorError == .emptied, mayRestore, !lease.isOver {
      try await restore(to: lease, .keepingNewer)
      return try await status.problem == nil ? save(from: lease, mayRestore: false) : false
    }
    try update { status in
      status.state = lease.isOver ? .stopping : .running
      status.problem = failure.map { "saving failed: \($0)" }
    }
    return failure == nil
  }

  /// Schedules the next one, too. The pause is at least four times as long as the transfer took.
  private mutating func transfer(_ body: (Mirror, _ log: String) async throws -> Void) async -> (any Error)? {
    let log = folder.file("progress")
    defer { unlink(log) }
    let start = SuspendingClock.now
    do {
      try await body(folder.mirror, log)
      nextTransfer = .now + max(Self.savePause, start.duration(to: .now) * 4)
      return nil
    } catch {
      nextTransfer = .now + Self.retryPause
      return error
    }
  }

  private func remote(on lease: LeaseDocument) -> RemoteFolder {
    var remote = RemoteFolder(
      shell: SSHHosts.command(readingOnly: folder.file("ssh_config")),
      host: LeaseDocument.hostPrefix + lease.id.prefix(16), rsync: TaskPlaces.rsync, path: "/workspace",
      marker: "/workspace/.p2pnode-restored-\(status.rental.prefix(16))")
    remote.excluded = ["/.ssh", "/.p2pnode-*", "/lost+found"]
    // The image's own files lie beneath /workspace, and do not count against the disk.
    remote.maximumBytes = lease.machine?.diskMib.map { Int64(clamping: Int128($0) << 21) }
    return remote
  }

  private mutating func update(_ change: (inout WorkspaceFolder.Status) -> Void) throws {
    let before = status
    change(&status)
    if status != before { try folder.statusFile.save(status) }
  }
}
