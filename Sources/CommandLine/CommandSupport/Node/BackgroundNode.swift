import Foundation
import NodeClient
import NodeCrypto
import NodeFiles
import Programs

/// Starts a node that belongs to no terminal, for a command that needs one.
package struct BackgroundNode {
  /// A node answers the proposals that wait for it before it ends.
  private static let longestStop = Duration.seconds(120)
  /// How long a node that has just started gets to learn what is on offer.
  package static let discoveryTime: Duration = .seconds(20)

  let directory: DataDirectory
  /// The user that the node runs as; nil for this process's own.
  let owner: SystemAccount?

  package init(directory: DataDirectory, owner: SystemAccount? = nil) {
    self.directory = directory
    self.owner = owner
  }

  package var log: String { path + "/node.log" }

  private var path: String { URL(fileURLWithPath: directory.path).path }
  private var client: NodeClient { NodeClient(dataDirectory: directory.path) }

  /// Starts the node unless it runs, and waits until it can trade. The passphrase is read only for a start.
  ///
  /// - Returns: whether it had to be started.
  @discardableResult
  package func ensureRunning(passphrase: PassphraseSource = PassphraseSource(file: nil)) async throws -> Bool {
    // Only the owner starts a team's node, and `passphrase` may name a file.
    guard User.computer.hasNode else { return false }
    if try await client.statusIfRunning() != nil { return false }
    guard access(directory.identityFile, F_OK) == 0 else {
      throw CommandFailure("there is no node in \(directory.path). Join a market first: p2pnode join INVITATION")
    }
    directory.warnAboutFileSystem()
    // Checking a passphrase takes most of a start, and the node checks it anyway.
    let secret = try passphrase.read(opening: directory)
    do { try await start(passphrase: secret) } catch {
      if let service = UserService(forNodeIn: path), !service.isActive { service.stop() }
      let verified = try passphrase.readVerified(opening: directory, first: secret)
      guard !verified.hasSameBytes(as: secret) else { throw error }
      try await start(passphrase: verified)
    }
    return true
  }

  /// Starts the node as a user service where there are any, and waits until it can trade.
  package func start(passphrase secret: SecretBytes) async throws {
    let manner: String
    if let service = UserService(forNodeIn: path) {
      try service.start(log: log, passphrase: secret, arguments: arguments(passphraseFile:))
      try await client.waitUntilRunning { service.isActive ? nil : DetachedProgram.lastLine(of: log) }
      manner = "as the user service \(service.name)"
    } else {
      try await startDetached(passphrase: secret)
      manner = "in the background"
    }
    Terminal.write(
      "Your node now runs \(manner), and logs to \(log). To stop it: \(directory.typed("stop"))", to: .error)
  }

  /// Also gives a node that has just started the time to find the market.
  package func ensureReadyToBuy() async throws {
    guard try await ensureRunning() else { return }
    let deadline = ContinuousClock.now + Self.discoveryTime
    while ContinuousClock.now < deadline, let status = try await client.statusIfRunning(),
      status.peers == 0 || status.catchUp != nil
    {
      try await Task.sleep(for: .milliseconds(200))
    }
  }

  /// For a command that is of some use without the node.
  package func startIfPossible() async {
    do { try await ensureRunning() } catch {
      Terminal.write(
        "warning: your node is not running, so states and amounts may be out of date: \(error)", to: .error)
    }
  }

  /// Starts the node as a plain process, and waits until it can trade.
  package func startDetached(passphrase: SecretBytes) async throws {
    let process = try DetachedProgram(arguments(passphraseFile: "/dev/stdin"), log: log, secret: passphrase, as: owner)
    try await client.waitUntilRunning { process.hasEnded ? DetachedProgram.lastLine(of: log) : nil }
  }

  /// Stops the node if it runs, and waits until another one can use its directory.
  package func stop() async throws {
    guard try await client.statusIfRunning() != nil else { return }
    try await client.stopAndWait(pause: .milliseconds(100), limit: Self.longestStop)
    // A node stops answering before it has closed its store.
    try Program.run("flock", [path + "/lock", "true"], within: Self.longestStop)
  }

  private func arguments(passphraseFile: String) -> [String] {
    ["run", "--data", path, "--passphrase-file", passphraseFile, "--log-format", "human"]
  }
}
