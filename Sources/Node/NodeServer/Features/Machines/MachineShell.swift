import NodeAPI
import NodeFiles
import Programs

/// Runs commands in `/workspace` of a rented machine, through `p2pnode ssh`. What they print is a stranger's text.
struct MachineShell: Sendable {
  /// Enough for a piece of a file on a line of 1 Mbit/s.
  private static let timeLimit: Duration = .seconds(300)

  let rental: RentalDocument
  private let directory: DataDirectory

  /// - Parameters:
  ///   - onlyReads: whether the files of a lease that is over will do.
  ///   - usesFiles: whether its workspace has to be restored first.
  init(_ rental: RentalDocument, in directory: DataDirectory, onlyReads: Bool = false, usesFiles: Bool = true) throws {
    let lease = rental.current
    guard lease.role == .renter else { throw LeaseRefusal.notNow("only its renter can use lease \(rental.name)") }
    guard !lease.byHand, lease.state == .ready || (onlyReads && lease.fetchEndMs != nil) else {
      throw LeaseRefusal.notNow("lease \(rental.name) is \(lease.state.rawValue), so nothing runs")
    }
    guard !usesFiles || rental.workspace?.state != .restoring else {
      throw LeaseRefusal.notNow("the workspace of lease \(rental.name) is being restored; try again afterwards")
    }
    self.rental = rental
    self.directory = directory
  }

  /// - Parameter command: other users of this computer can see it.
  func output(of command: String, input: [UInt8] = []) async throws -> [UInt8] {
    let login = [Program.ownPath, "ssh", "--data", directory.path, rental.current.host]
    do {
      return try await BackgroundProgram.run(
        login + ["PATH=$PATH:/usr/bin:/bin; cd /workspace || exit; \(command)"], input: input, within: Self.timeLimit)
    } catch {
      throw LeaseRefusal.notNow(TerminalText.clean("lease \(rental.name): \(error.reason)"))
    }
  }

  /// - Parameter script: it may be long, and may hold a secret.
  func lines(ofScript script: String) async throws -> [Substring] {
    String(decoding: try await output(of: "/bin/sh", input: script.asShellInput), as: UTF8.self).split(separator: "\n")
  }
}
