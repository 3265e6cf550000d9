import CommandSupport

/// Keeps a node running in the background, and with it the worker of a machine that sells.
protocol ProviderServices {
  /// Saves the settings, and starts the programs. One that runs already is restarted only for a setting that it cannot reload,
  /// because a restart interrupts renters' connections.
  func start(with settings: ProviderNode.Settings, passphrase: PassphraseSource) async throws

  /// Stops the node, and removes what ``start(with:passphrase:)`` has installed for it.
  func removeNode() async throws

  /// The same for the worker.
  func removeWorker() async throws

  /// What the owner should know about how they run.
  var advice: String { get }
}

extension ProviderNode {
  /// The package's systemd services if this machine has them, or else detached processes.
  ///
  /// - Parameter worker: nil to manage only the node.
  func services(worker: ProviderWorker?) throws -> any ProviderServices {
    guard SystemdServices.isAvailable else { return DetachedServices(node: self, worker: worker) }
    return try SystemdServices(node: self, worker: worker)
  }
}
