/// What all leases of a worker have in common.
struct WorkerContext: Sendable {
  let settings: WorkerSettings
  let images: ImageStore
  let tools: ContainerTools
  let machine: MachineGPUs
  let idle: IdleWork
  let namespaces: UserNamespaces
  let router: RouterAddresses
  let trialClaim = TrialClaim()
  let log: @Sendable (String) -> Void
  private let lock: StorageLock

  /// Takes the storage.
  ///
  /// - Throws: when another worker uses it.
  init(_ settings: WorkerSettings, log: @escaping @Sendable (String) -> Void) throws {
    if try StorageLock.holder(of: settings.ownerFiles.storage) == .neverUsed { try settings.ownerFiles.enableGuards() }
    lock = try StorageLock(settings.storage, socket: settings.socket)
    if let used = WorkerSettings.engineInUse(in: settings.storage), used != settings.engine {
      throw StorageError(
        "the leases in \(settings.storage) run under \(used); use --engine \(used) until they are over")
    }
    guard try !ClusterStorage(path: settings.storage, log: log).hasLeases else {
      throw StorageError(
        "the leases in \(settings.storage) run in a cluster; use --engine kubernetes until they are over")
    }
    self.settings = settings
    self.log = log
    images = try ImageStore(settings, log: log)
    tools = ContainerTools(in: settings.storage, program: settings.program)
    machine = MachineGPUs(settings)
    idle = IdleWork(settings, log: log)
    router = try RouterAddresses(in: settings.storage, log: log)
    namespaces = UserNamespaces(storage: settings.storage)
  }

  /// Kills and wipes all leases, and removes what was fetched for them.
  ///
  /// - Returns: the number of leases.
  @discardableResult
  func clear() throws -> Int {
    try idle.clear()
    let folders = try LeaseFolder.all(in: settings.storage).map(\.id)
    let leases = Set(folders + (try settings.containers.leases(of: settings.storage)))
    for lease in leases.sorted() { try LeaseRunner(lease, self).wipeNow(keepsWorkspace: false) }
    try images.trim(keepsCache: false)
    try CDICopies(storage: settings.storage).removeAll()
    return leases.count
  }
}
