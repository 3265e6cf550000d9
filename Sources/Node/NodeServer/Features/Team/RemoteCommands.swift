import Files
import Foundation
import Logging
import NIOPosix
import NodeAPI
import NodeCrypto
import NodeFiles
import Programs
import WorkerProtocol

/// The commands that run for API tokens.
actor RemoteCommands {
  private static let maximumPerToken: Int = 16
  /// Commands that stop something have further places, so that they can always start.
  private static let maximumStoppingPerToken: Int = 16

  private let directory: DataDirectory
  private let tokens: any TokenAuthority
  private let logger: Logger
  private var commands: [String: RemoteCommand] = [:]
  /// The ids of those that count towards their token's limit, the oldest first.
  private var running: [String] = []

  init(directory: DataDirectory, tokens: any TokenAuthority, logger: Logger) {
    self.directory = directory
    self.tokens = tokens
    self.logger = logger
  }

  func start(_ request: RemoteCommandRequest, token: String, secret: Substring, diskLimitBytes: Int64) async throws
    -> String
  {
    try await makeRoom(for: request, of: token)
    let folder = TeamFolder(token, in: directory)
    try Folder.create(folder.path)
    if let key = request.sshKey.flatMap(SSHPublicKey.init) { try folder.remember(key) }
    let id = Hex.encode(Sodium.randomBytes(count: 16))
    let session = RemoteSession(
      request: request, token: token, folder: "\(folder.commands)/\(id)", diskLimitBytes: diskLimitBytes)
    commands[id] = try RemoteCommand(session, secret: secret, in: directory)
    running.append(id)
    return id
  }

  /// Displaces a command whose client has gone. One that stops something displaces the oldest of its kind in any case.
  private func makeRoom(for request: RemoteCommandRequest, of token: String) async throws {
    let limit = request.isStopping ? Self.maximumStoppingPerToken : Self.maximumPerToken
    while case let rivals = rivals(of: request, token: token), rivals.count >= limit {
      var silent: [(id: String, silence: Duration)] = []
      for id in rivals {
        if let silence = await commands[id]?.silence { silent.append((id, silence)) }
      }
      let longestSilent = silent.max { $0.silence < $1.silence }?.id
      guard let displaced = longestSilent ?? (request.isStopping ? rivals.first : nil) else {
        throw Problem.overLimit("the token \(token) is running \(limit) commands; close one, or wait for one to end")
      }
      await end(displaced)
    }
  }

  private func rivals(of request: RemoteCommandRequest, token: String) -> [String] {
    running.filter { id in
      let session = commands[id]?.session
      return session?.token == token && session?.request.isStopping == request.isStopping
    }
  }

  func command(_ id: String, of token: String?) throws -> RemoteCommand {
    guard let command = commands[id], command.session.token == token else {
      throw Problem.notFound(
        "the node no longer knows this command, because it has restarted or has not heard from you. The command may "
          + "have taken effect, so check `p2pnode leases` and `p2pnode jobs` before you repeat it")
    }
    return command
  }

  /// Kills a command unless it has ended, and removes its files. Its last step can still be read.
  func end(_ id: String) async {
    guard let index = running.firstIndex(of: id), let command = commands[id] else { return }
    running.remove(at: index)
    await command.interrupt()
    let folder = command.session.folder
    guard access(folder, F_OK) == 0 else { return }
    do { try await NIOThreadPool.singleton.runIfActive { try Program.remove(folder) } } catch {
      logger.warning("could not remove an upload", metadata: ["why": "\(error)"])
    }
  }

  /// Forgets the commands whose clients have gone, or whose tokens are no longer valid.
  func sweep() async {
    for (id, command) in commands {
      let isAbandoned = await command.isAbandoned
      guard isAbandoned || !tokens.isValid(command.secret) else { continue }
      await end(id)
      commands[id] = nil
    }
  }

  func endAll() async {
    for id in running { await end(id) }
  }
}
