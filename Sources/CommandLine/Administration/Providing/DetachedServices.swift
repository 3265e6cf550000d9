import CommandSupport
import Foundation
import Worker

/// The node and the worker as detached processes, on a machine without the package's systemd services.
struct DetachedServices: ProviderServices {
  let node: ProviderNode
  let worker: ProviderWorker?

  var advice: String {
    let workerAdvice = worker.map { " The worker logs to \($0.log)." } ?? ""
    return """
      The node runs in the background, and logs to \(node.process.log).\(workerAdvice) After a reboot, run this \
      command again. That is not needed with the Debian package on a machine with systemd.
      """
  }

  func start(with settings: ProviderNode.Settings, passphrase: PassphraseSource) async throws {
    let isRunning = try await node.client.statusIfRunning() != nil
    let needsStart = try !isRunning || node.needsRestart(for: settings)
    let hasNewSettings = try node.check(settings)
    // Read first, so that a wrong passphrase leaves a running node alone.
    let secret = needsStart ? try passphrase.readVerified(opening: node.directory, as: node.owner) : nil
    try node.save(settings)
    if let worker { try await start(worker) }
    if let secret {
      try await node.process.stop()
      try await node.process.startDetached(passphrase: secret)
    } else if hasNewSettings {
      try await node.reload()
    }
  }

  func removeNode() async throws { try await node.process.stop() }

  func removeWorker() async throws {
    if let worker { try await WorkerListener(socket: worker.socket).stop() }
  }

  private func start(_ worker: ProviderWorker) async throws {
    try worker.saveOptions()
    let listener = WorkerListener(socket: worker.socket)
    if worker.hasNewOptions { try await listener.stop() }
    guard try listener.processID == nil else { return }
    let group = node.owner.userID == 0 ? nil : node.owner.groupName
    let arguments = ["worker"] + (group.map { ["--group", $0] } ?? []) + worker.options
    let process = try DetachedProgram(arguments, log: worker.log)
    while try listener.processID == nil {
      if process.hasEnded {
        throw CommandFailure("the worker did not start: \(DetachedProgram.lastLine(of: worker.log))")
      }
      try await Task.sleep(for: .milliseconds(100))
    }
  }
}
