import CommandSupport
import Foundation
import Keeping
import NodeAPI
import NodeClient
import NodeFiles

/// What a login has to do with the workspace of its lease: wait for its files, and say when they are at risk.
struct WorkspaceLogin: Sendable {
  private static let watchPause = Duration.seconds(15)

  private let folder: WorkspaceFolder
  private let client: NodeClient
  /// The lease as it was when the login began.
  private var known: LeaseDocument

  /// Nil if the lease has no workspace.
  ///
  /// - Parameter name: the lease's id, its first digits, or its host.
  init?(to name: some CustomStringConvertible, in directory: DataDirectory) async throws {
    // The node reports a workspace whose files are damaged, and its owner may need a login to rescue the work.
    let active = try WorkspaceFolder.all(in: directory).compactMap { folder in
      (try? folder.activeStatus()).map { (folder: folder, status: $0) }
    }
    guard !active.isEmpty else { return nil }
    let client = NodeClient(dataDirectory: directory.path)
    known = try await client.leaseWithMachine(of: name)
    let ids = [known.id, known.rental]
    guard let found = active.first(where: { ids.contains($0.status.lease) || ids.contains($0.status.rental) }) else {
      return nil
    }
    self.client = client
    folder = found.folder
  }

  private var isLossUnseen: Bool { (try? folder.status())?.overlooksLoss(on: known) == true }

  /// The login as it would begin now; nil unless the machine has lost its files since it began.
  func afterNewLoss() async throws -> WorkspaceLogin? {
    var login = self
    login.known = try await client.leaseWithMachine(of: known.id)
    return login.known.filesLostMs == known.filesLostMs ? nil : login
  }

  /// - Throws: if the files cannot be restored now. A later restore would overwrite what the login writes.
  func waitForFiles() async throws {
    if isLossUnseen {
      // A folder that cannot be written or read must not keep its owner from rescuing the work.
      try await WorkspaceProgress.follow(folder) { $0.state == .unknown || !isLossUnseen }
    }
    guard try folder.status()?.isAwaitingFiles == true else { return }
    let lease = try await LeaseEntry.wait(for: known.id, client)
    guard !lease.isOver else { return }
    guard lease.state == .ready else {
      throw CommandFailure(
        "workspace \(folder.name) is not restored yet, and lease \(lease.name) is \(lease.state.rawValue)")
    }
    let workspace = try await WorkspaceProgress.follow(folder) { workspace in
      workspace.state == .waiting ? workspace.problem != nil : workspace.state != .restoring
    }
    if try folder.status()?.isAwaitingFiles == true, let problem = workspace.problem {
      throw CommandFailure("workspace \(folder.name) is not restored yet: \(problem). Your node keeps trying")
    }
    if let warning = workspace.warning { warn("workspace \(folder.name): \(warning)") }
  }

  /// Warns now if the files are at risk.
  ///
  /// - Returns: on a terminal, the task that warns of new trouble until it is cancelled.
  func warnAboutTrouble() -> Task<Void, Never>? {
    let known = folder.trouble
    if let known { warn(known) }
    guard isatty(STDERR_FILENO) == 1 else { return nil }
    return Task {
      var wasTroubled = known != nil
      while (try? await Task.sleep(for: Self.watchPause)) != nil {
        let present = folder.trouble
        if let present, !wasTroubled { warn(present) }
        wasTroubled = present != nil
      }
    }
  }

  /// `ssh` may have put the terminal in raw mode.
  private func warn(_ text: String) {
    let line = TerminalText.clean("warning: \(text)")
    let output = isatty(STDERR_FILENO) == 1 ? "\r\n\(line)\r\n" : "\(line)\n"
    try? FileHandle.standardError.write(contentsOf: Data(output.utf8))
  }
}
