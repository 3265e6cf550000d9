import Foundation

/// Starts the runners of jobs, services and workspaces that a restart or a kill has ended.
///
/// A runner has no terminal, so what would keep one from starting is found and reported here. It affects no other.
package struct RunnerSupervisor: Sendable {
  package enum Kind: String, CaseIterable, Sendable {
    case job, service, workspace
  }

  private let directory: DataDirectory
  private var jobs: OpenJobs?

  package init(in directory: DataDirectory) { self.directory = directory }

  /// - Returns: why each of the others cannot continue.
  package mutating func resumeAll(_ kind: Kind) -> [String] {
    do { return try resumeListed(kind) } catch { return ["\(error)"] }
  }

  private mutating func resumeListed(_ kind: Kind) throws -> [String] {
    switch kind {
    case .job: return resumeJobs()
    case .service:
      return Self.problems(with: try ServiceFolder.all(in: directory).filter { !$0.isDone }) { folder in
        _ = try folder.service()
        _ = try folder.state()
        try folder.resume()
      }
    case .workspace:
      return Self.problems(with: try WorkspaceFolder.all(in: directory)) { try $0.resume() }
    }
  }

  private mutating func resumeJobs() -> [String] {
    jobs?.refresh()
    let open = jobs ?? OpenJobs(in: directory)
    jobs = open
    let queue = open.queue
    return Self.problems(with: open.folders) { folder in
      // A job whose outputs this process could not write is left to one that can.
      guard access(try folder.job().results, W_OK) == 0 else { return }
      _ = try folder.secretsFile.load()
      try folder.resume(in: queue)
    }
  }

  private static func problems<Item>(with items: [Item], resume: (Item) throws -> Void) -> [String] {
    items.compactMap { item in
      do { try resume(item) } catch { return "\(error)" }
      return nil
    }
  }
}
