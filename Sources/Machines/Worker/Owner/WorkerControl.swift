import Files
import Foundation
import Market
import Programs
import WorkerProtocol

/// The owner's commands for one worker. None of them succeeds unless it is certain which worker is meant.
public struct WorkerControl {
  /// How a change has reached the worker.
  public enum Delivery {
    /// The worker has applied it, and now describes itself like this.
    case applied(WorkerSummary)
    /// No worker runs on the storage. The change applies when one starts.
    case saved
  }

  /// The worker's storage.
  public let storage: String
  private let holder: StorageLock.Holder

  /// The files of the machine or the cluster, or of one machine of a cluster.
  private var files: OwnerFiles

  /// Finds the worker.
  ///
  /// - Parameters:
  ///   - storage: the storage that the owner has named; nil to ask the worker at `socket` for its own.
  ///   - isSocketNamed: whether the owner has named the socket, so that a worker there must match `storage`.
  public init(storage named: String?, socket: String, isSocketNamed: Bool) throws {
    let named = named.map { URL(fileURLWithPath: $0).standardizedFileURL.path }
    let listening = try? Self.ask(.status, at: socket, for: WorkerSummary.self).storage
    if let named, let listening, isSocketNamed, Self.realPath(named) != Self.realPath(listening) {
      throw StorageError("the worker at \(socket) uses \(listening), not \(named); nothing was changed")
    }
    // The worker of a cluster may run as any user.
    guard geteuid() == 0 || (named ?? listening).map({ access($0, W_OK) }) == 0 else {
      throw StorageError("only root can change a worker; use sudo")
    }
    guard let storage = named ?? listening else {
      throw StorageError(
        "no worker is responding at \(socket); specify its --socket, or its --storage if it is stopped")
    }
    self.storage = storage
    files = OwnerFiles(storage: storage)
    holder = try StorageLock.holder(of: storage)
    guard holder != .neverUsed else {
      throw StorageError("no worker has used \(storage); specify the worker's --storage or --socket")
    }
  }

  private static func realPath(_ path: String) -> String { URL(fileURLWithPath: path).resolvingSymlinksInPath().path }

  /// Whether a worker runs that answers its owner.
  public var isReachable: Bool {
    if case .worker(_?) = holder { true } else { false }
  }

  /// Makes the following changes concern one machine of a cluster.
  public mutating func select(machine name: String) throws {
    guard let machines = try summary().cluster else {
      throw StorageError("--machine needs a worker that runs a cluster")
    }
    guard machines.contains(where: { $0.name == name }) else {
      throw StorageError("--machine is \"\(name)\"; allowed: one that p2pnode worker --status lists")
    }
    files = ClusterStorage(path: storage, log: { _ in }).ownerFiles(of: MachineName(name))
    try Folder.create(files.storage)
  }

  /// Drains the machine for a reason that renters will read, or with nil puts it back into service.
  public func setDrainReason(_ reason: String?) throws -> Delivery {
    try files.setDrainReason(reason)
    return try deliver()
  }

  /// Adds a maintenance window, and forgets those that are over.
  public func planMaintenance(_ window: MaintenanceWindow, nowMs: Timestamp) throws -> Delivery {
    let others = try files.maintenance().filter { $0.endMs > nowMs && $0 != window }
    try files.setMaintenance(others + [window])
    return try deliver()
  }

  /// Cancels all planned maintenance.
  public func cancelMaintenance() throws -> Delivery {
    try files.setMaintenance([])
    return try deliver()
  }

  /// Turns the default guards on for the leases that start from now on.
  public func enableGuards() throws -> Delivery {
    try requireSingleMachine()
    try files.enableGuards()
    // The trial shows that the machine works with them, and its result updates the profile.
    if isReachable { _ = try check() }
    return try deliver()
  }

  /// Who has had the machine when.
  public func history() throws -> LeaseHistory {
    try requireSingleMachine()
    return LeaseHistory(in: storage)
  }

  /// Lets the worker serve the next node that connects.
  public func forgetNode() throws -> Delivery {
    try files.bind(to: nil)
    return try deliver()
  }

  /// Wipes a lease whose record the worker cannot read.
  public func discard(_ id: String) throws -> Delivery {
    let unreadable = try LeaseFolder.all(in: storage).filter {
      if case .unreadable = $0.contents { true } else { false }
    }
    guard let folder = unreadable.first(where: { $0.id.text == id }) else {
      let allowed =
        unreadable.isEmpty
        ? "there are no such leases" : "allowed: " + unreadable.map(\.id.text).joined(separator: ", ")
      throw StorageError("\(id) is not a lease with an unreadable record; \(allowed)")
    }
    try folder.markDiscarded()
    return try deliver()
  }

  /// What the running worker says about its machines.
  public func summary() throws -> WorkerSummary {
    try Self.ask(.status, at: try socket(), for: WorkerSummary.self)
  }

  /// Has the running worker check the machine now.
  public func check() throws -> [CheckFinding] { try Self.ask(.check, at: try socket(), for: [CheckFinding].self) }

  /// Kills and wipes all leases of a storage on which no worker runs.
  ///
  /// - Returns: the number of leases.
  public static func clear(_ settings: WorkerSettings, log: @escaping @Sendable (String) -> Void) throws -> Int {
    var own = settings
    own.socket = ""
    let shared = try WorkerContext(own, log: log)
    let scratch = MachineCheck.scratchSettings(own)
    if access(scratch.storage, F_OK) == 0 {
      try WorkerContext(scratch, log: log).clear()
      try Program.remove(scratch.storage)
    }
    let count = try shared.clear()
    try OwnerFiles(storage: own.storage).bind(to: nil)
    return count
  }

  private func requireSingleMachine() throws {
    guard isReachable, try summary().cluster != nil else { return }
    throw StorageError("this command only applies to a single machine, and the worker runs a cluster")
  }

  private func socket() throws -> String {
    switch holder {
    case .worker(let socket?): return socket
    case .worker(nil):
      throw StorageError("the worker on \(storage) could not note its socket; free some disk space, and restart it")
    case .nobody, .neverUsed: throw StorageError("no worker is running on \(storage)")
    }
  }

  private func deliver() throws -> Delivery {
    switch holder {
    case .nobody, .neverUsed: return .saved
    case .worker:
      do { return .applied(try summary()) } catch {
        throw StorageError("the change is saved, but the worker has not confirmed it: \(error)")
      }
    }
  }

  private static func ask<Reply: Decodable>(_ request: OwnerRequest, at socket: String, for: Reply.Type) throws -> Reply
  {
    guard let descriptor = try SocketFile.connection(to: socket) else {
      throw StorageError("no worker is listening at \(socket)")
    }
    let connection = NodeConnection(descriptor)
    var buffer: [UInt8] = []
    func next<Message: Decodable>(withinSeconds seconds: Int) throws -> Message {
      setTimeout(SO_RCVTIMEO, of: descriptor, seconds: seconds)
      guard let line = connection.line(isLast: false, from: &buffer) else {
        throw StorageError("the worker at \(socket) is not responding")
      }
      return try WorkerJSON.decode(from: line)
    }
    connection.put(WorkerGreeting.owner(request))
    let answer: WorkerAnswer = try next(withinSeconds: 30)
    if let error = answer.error { throw StorageError("the worker at \(socket) rejected the request: \(error)") }
    // A trial may have to download its image first. Zero means no limit.
    return try next(withinSeconds: request == .check ? 0 : 30)
  }
}
