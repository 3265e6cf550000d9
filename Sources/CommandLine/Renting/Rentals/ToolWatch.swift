import CommandSupport
import Foundation
import NodeAPI
import NodeClient

/// Follows a lease's start command until its server answers, and afterwards tells the renter when it exits.
struct ToolWatch: Sendable {
  /// What the log says about the server.
  enum Subject {
    /// It has only the output of the present start command.
    case firstStart
    /// It may still end with that of an earlier one.
    case laterStart
    /// The renter starts the server by hand.
    case nothing
  }

  /// How long a container may take to restart with a new start command.
  private static let restartTime: Duration = .seconds(10)
  /// How long a server may take to listen after the command has left it in the background.
  private static let backgroundTime: Duration = .seconds(30)
  private static let progressPause: Duration = .seconds(5)

  let lease: LeaseDocument
  let hosts: SSHHosts
  let subject: Subject

  /// Shows the log's last line meanwhile, which has the progress of downloads.
  ///
  /// - Returns: the ports that answer, at least one.
  func waitForAnswer(of name: String, on ports: [Int]) async throws -> [Int] {
    let start = ContinuousClock.now
    var first: StartLog?
    var shown: (line: String?, time: ContinuousClock.Instant) = (nil, start - Self.progressPause)
    var endedSince: ContinuousClock.Instant?
    while true {
      let current = try await LeaseEntry.wait(for: lease.id, hosts.client, waitsForStart: true)
      guard !current.isOver else { throw CommandFailure(try await EndWarning.afterEnd(of: current, hosts.client)) }
      let answering = await answering(among: ports)
      if !answering.isEmpty { return answering }
      let log = try await log(of: current)
      first = first ?? log
      endedSince = log.exitStatus == nil ? nil : endedSince ?? .now
      if let status = log.exitStatus, let endedSince {
        let isCertain = status != 0 && (subject == .firstStart || log != first)
        if isCertain || endedSince.duration(to: .now) > (status == 0 ? Self.backgroundTime : Self.restartTime) {
          show(log)
          throw CommandFailure(exitAdvice(for: name))
        }
      }
      if let line = log.lastLine, log.exitStatus == nil, line != shown.line,
        shown.time.duration(to: .now) >= Self.progressPause
      {
        Terminal.write("  \(line)", to: .error)
        shown = (line, .now)
      }
      try await Task.sleep(for: .seconds(1))
    }
  }

  /// Runs until the lease is over. It asks only the node while the tool runs, so the machine can still count as idle.
  func reportExits(of name: String, on ports: [Int]) async throws {
    var reported: StartLog?
    while true {
      try await Task.sleep(for: .seconds(2))
      do {
        let current = try await hosts.client.leaseWithMachine(of: lease.id)
        guard !current.isOver else { return }
        let log = try await log(of: current)
        guard log.exitStatus != nil, log != reported else { continue }
        reported = log
        guard await answering(among: ports).isEmpty else { continue }
        show(log)
        Terminal.write(exitAdvice(for: name), to: .error)
      } catch let error as NodeClientError where error.isPassing {
        // The tunnel says that the node is away.
      }
    }
  }

  private func show(_ log: StartLog) { Terminal.write("The log ends with:\n\(log.text)", to: .error) }

  private func exitAdvice(for name: String) -> String {
    let restart = hosts.directory.typed("lease \(lease.name) restart")
    return "\(name) has exited, and you still have the lease. To start it again: \(restart)"
  }

  private func log(of current: LeaseDocument) async throws -> StartLog {
    guard subject != .nothing else { return StartLog("") }
    return StartLog(try await hosts.client.text(API.leaseLog, current.id, query: ["bytes": StartLog.byteCount]))
  }

  private func answering(among ports: [Int]) async -> [Int] {
    var found: [Int] = []
    for port in ports {
      if (try? await hosts.output(of: ["-W", "127.0.0.1:\(port)", lease.host])) != nil { found.append(port) }
    }
    return found
  }
}
