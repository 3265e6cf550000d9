import Foundation
import Keeping
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeFiles
import Workspaces

/// Carries out the effects of a workspace's ``KeeperCore``, in a process of its own.
actor WorkspaceKeeper: Runner {
  typealias Core = KeeperCore

  private let folder: WorkspaceFolder
  private let client: NodeClient
  private let marker: RestoreMarker

  private init(_ folder: WorkspaceFolder, rental: TradeID) {
    self.folder = folder
    client = NodeClient(dataDirectory: folder.directory.path)
    marker = RestoreMarker(rental: rental)
  }

  static func run(_ folder: WorkspaceFolder) async throws {
    try await folder.keeper.runAsOnlyRunner {
      let hosts = try SSHHosts(folder.directory, connectOptions: [ConnectCommand.keeperFlag])
      try hosts.writeForPrograms(to: folder.file("ssh_config"))
      while let status = try folder.unfinishedStatus() {
        let core = await WorkspaceKeeper(folder, rental: status.rental).drive(KeeperCore(status))
        guard core.status.state == .stopped else { return }
      }
    }
    try folder.deleteIfUnused()
  }

  func perform(_ effect: KeeperEffect) async throws -> KeeperEvent? {
    switch effect {
    case .readFolder:
      // The node reports a damaged file, and saving continues meanwhile.
      let latestRental = try? folder.latestRental()
      let requests = Set(KeeperRequest.allCases.filter(folder.isAsked))
      let status = folder.statusFile.isOutdated ? nil : try? folder.statusFile.load()
      return .folder(latestRental: latestRental, status: status, requests: requests)
    case .readLease(let id): return try await readLease(id)
    case .store(let status): try folder.statusFile.publish(status)
    case .transfer(let transfer, let lease): return await run(transfer, with: lease)
    case .endLease(let id): return try await endLease(id)
    case .forget(let request): try folder.forget(request)
    }
    return nil
  }

  // MARK: The node

  private func readLease(_ id: TradeID) async throws -> KeeperEvent {
    do { return .lease(try await client.leaseWithMachine(of: id)) } catch {
      switch error {
      case .problem(let problem) where problem.status == 404: return .lease(nil)
      case .noNode, .noDataDirectory: return .nodeStopped
      default: throw error
      }
    }
  }

  private func endLease(_ id: TradeID) async throws -> KeeperEvent? {
    do {
      _ = try await client.call(API.endLease, id, body: LeaseNote(savesFirst: false))
      return nil
    } catch NodeClientError.problem(let problem) {
      return try await client.call(API.lease, id).isOver ? nil : .endRefused(problem.detail)
    }
  }

  // MARK: Transfers

  private func run(_ transfer: WorkspaceTransfer, with lease: LeaseDocument) async -> KeeperEvent {
    let machine = WorkspaceMachine(folder: folder, lease: lease, marker: marker)
    let log = folder.file("progress")
    defer { unlink(log) }
    let start = SuspendingClock.now
    var outcome = WorkspaceTransfer.Outcome.done
    var omissions: SaveOmissions?
    do {
      switch transfer {
      case .restore: outcome = try await machine.restore(log: log) ? .done : .unsavedWork
      case .refill: try await machine.send(.keepingNewer, log: log)
      case .save, .rescue:
        omissions = try await machine.save(requiresMarker: transfer == .save, log: log)
        if let remainder = omissions?.remainder, !folder.isLimited {
          outcome = .failed("this computer has no room for \(remainder)")
        }
      }
    } catch {
      outcome = error as? TransferError == .emptied ? .unmarked : .failed(await cause(of: error, on: lease))
    }
    let durationMs = TimeSpan(.now - start)
    return .transferred(transfer, lease, outcome, durationMs: durationMs, omissions: omissions)
  }

  /// When the path fails, rsync sees only a closed connection.
  private func cause(of error: any Error, on lease: LeaseDocument) async -> String {
    let reason = try? await client.call(API.lease, lease.id).path?.reason
    return reason ?? "\(error)"
  }
}
