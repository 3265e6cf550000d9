import Foundation
import HTTPTypes
import Hummingbird
import Logging
import Market
import NIOCore
import NIOPosix
import NodeAPI
import NodeFiles
import Programs
import Synchronization
import WorkerProtocol

/// Lets the holder of an API token use the node from another computer.
///
/// The node runs this very program for the caller, so that words, plans and questions exist only once.
final class TeamFeature: NodeFeature {
  static let settingsSections: [any SettingsSection.Type] = [TeamSettings.self]

  private static let maximumPieceBytes: Int = 16 << 20
  /// How long the outputs of a finished job are kept.
  private static let keptMilliseconds: TimeSpan = 14 * 86_400_000

  private let context: NodeContext
  private let commands: RemoteCommands
  private let settings: Mutex<TeamSettings>

  init(_ context: NodeContext, tokens: any TokenAuthority) {
    self.context = context
    commands = RemoteCommands(directory: context.directory, tokens: tokens, logger: context.logger)
    settings = Mutex(context.settings.section())
    // A crash leaves uploads behind.
    do {
      for folder in try TeamFolder.all(in: context.directory) { try Program.remove(folder.commands) }
    } catch {
      context.logger.warning("could not delete old uploads", metadata: ["why": "\(error)"])
    }
  }

  func apply(_ new: NodeSettings) async {
    settings.withLock { $0 = new.section() }
    publishLimit()
  }

  private func publishLimit() {
    do { try TeamFolder.publish(limitBytes: settings.withLock { $0.diskLimitBytes }, in: context.directory) } catch {
      context.logger.warning("running jobs keep the former team.disk", metadata: ["why": "\(error)"])
    }
  }

  func run() async throws {
    publishLimit()
    async let expiry: Void = expireResults()
    await Periodic.run(every: .seconds(1)) { await self.commands.sweep() }
    await commands.endAll()
    await expiry
  }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.startCommand) { try await self.start($0) }
    routes.add(API.followCommand) { request in
      let id = try request.parameter("id")
      let command = try await self.commands.command(id, of: Caller.token)
      if let excess = Caller.excess, !command.session.request.isStopping { throw excess }
      let step = try await command.step(for: request.body())
      if step.status != nil { await self.commands.end(id) }
      return step
    }
    routes.add(API.interruptCommand) { request in
      let id = try request.parameter("id")
      _ = try await self.commands.command(id, of: Caller.token)
      await self.commands.end(id)
      return RemoteCommandDocument(id: id)
    }
    routes.add(API.uploadToCommand) { request in
      let id = try request.parameter("id")
      try await Self.receive(request, for: self.commands.command(id, of: Caller.token))
      return RemoteCommandDocument(id: id)
    }
  }

  private func start(_ call: RouteRequest<RemoteCommandRequest>) async throws -> RemoteCommandDocument {
    let request = try await call.body()
    if let excess = Caller.excess, !request.isStopping { throw excess }
    guard let token = Caller.token, let secret = call.http.apiToken else {
      throw Problem.badRequest("commands run only under an API token; create one with `p2pnode token create`")
    }
    if let text = request.sshKey, SSHPublicKey(text)?.key.wholeMatch(of: /ssh-ed25519 .{68}/) == nil {
      throw Problem.badRequest("ssh_key is \"\(text.excerpt)\"; allowed: a public Ed25519 key")
    }
    guard (20...1000).contains(request.columns ?? 80), (-1440...1440).contains(request.utcOffsetMinutes ?? 0) else {
      throw Problem.badRequest("columns must be 20 to 1000, and utc_offset_minutes -1440 to 1440")
    }
    let limitBytes = settings.withLock { $0.diskLimitBytes }
    let id = try await commands.start(request, token: token, secret: secret, diskLimitBytes: limitBytes)
    publishLimit()
    return RemoteCommandDocument(id: id)
  }

  private static func receive(_ request: RouteRequest<RawContent>, for command: RemoteCommand) async throws {
    guard let length = request.http.headers[.contentLength].flatMap({ Int($0) }), length <= maximumPieceBytes else {
      throw Problem.badRequest("a piece of an upload needs a Content-Length of at most \(maximumPieceBytes)")
    }
    var offset = try request.number("offset", allowed: 0...(1 << 60)) ?? 0
    await command.noteClient()
    try await NIOThreadPool.singleton.runIfActive { [offset] in try command.checkRoom(forBytes: length, at: offset) }
    for try await bytes in request.http.body {
      try await NIOThreadPool.singleton.runIfActive { [offset] in try command.write(bytes, at: offset) }
      offset += bytes.readableBytes
    }
  }

  /// Begins at once, because a node may never run for a whole hour.
  private func expireResults() async {
    await Periodic.run(every: .seconds(3600), startingNow: true) {
      // The pool refuses work only while the node stops.
      try? await NIOThreadPool.singleton.runIfActive { self.discardOldResults() }
    }
  }

  private func discardOldResults() {
    let oldestMs = context.clock.now - Self.keptMilliseconds
    do {
      for folder in try TeamFolder.all(in: context.directory) { try folder.discardResults(fromBeforeMs: oldestMs) }
    } catch {
      context.logger.warning("could not delete old results", metadata: ["why": "\(error)"])
    }
  }
}
