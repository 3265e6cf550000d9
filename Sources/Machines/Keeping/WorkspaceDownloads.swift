import NodeAPI
import WorkerProtocol

/// The files that each of a workspace's machines fetches by itself.
package struct WorkspaceDownloads: Codable, Equatable, Sendable {
  /// From this size on, a save of new models is worth a word about downloads.
  private static let largeSaveBytes: Int64 = 1_000_000_000

  /// By their paths.
  package private(set) var sources: [FileDownload] = []
  /// The paths that the machine did not have yet at the last save.
  private var missing: [String] = []
  /// The models that the workspace's first large save carries, until a later save.
  private var carriedModels: String?
  private var hasHadLargeSave: Bool = false

  package init() {}

  /// Follows the machine before a save. What that has yet to fetch stays.
  ///
  /// - Parameter isSaved: whether this computer has a file already.
  package mutating func update(from survey: WorkspaceSurvey, isSaved: (String) -> Bool) {
    let awaited = sources.filter { !survey.hasRecord(of: $0.path) }
    missing = awaited.map(\.path)
    sources = (awaited + survey.sources).sorted { $0.path < $1.path }

    let models = survey.modelsWithoutSource.filter { !isSaved($0.path) }
    let bytes = models.map(\.bytes).reduce(0, +)
    let isFirstLargeSave = bytes >= Self.largeSaveBytes && (carriedModels != nil || !hasHadLargeSave)
    carriedModels = isFirstLargeSave ? "\(byteCount(bytes)) of models, such as \(models[0].path)" : nil
    hasHadLargeSave = hasHadLargeSave || isFirstLargeSave
  }

  /// - Returns: whether it had a source for the path.
  package mutating func forget(_ path: String) -> Bool {
    let count = sources.count
    sources.removeAll { $0.path == path }
    missing.removeAll { $0 == path }
    return sources.count < count
  }

  /// Nil unless the first large save is under way or has just finished.
  package func largeSaveText(workspace: String) -> String? {
    carriedModels.map { models in
      "\(models), travel to this computer and then to each new machine. For one that you have downloaded, run "
        + "p2pnode lease \(workspace) download LINK to FOLDER, and only its link is saved"
    }
  }

  package func missingText(workspace: String) -> String? {
    guard !missing.isEmpty else { return nil }
    return "\(counted(missing.count, "download")), such as \(missing[0]), had not arrived at the last save. See: "
      + "p2pnode lease \(workspace) log"
  }

  /// Commands for a machine that is about to be restored. A kept disk may have records of files that were evicted.
  package var preparation: String {
    """
    cd /workspace && mkdir -p \(DownloadRecords.folder) || exit
    \(DownloadRecords.functions)
    for file in \(DownloadRecords.folder)/*.done; do load "$file"; [ -e "./$known_path" ] || rm -f "$file"; done
    cat > \(DownloadRecords.restoreScript) << 'P2PNODE_END'
    \(DownloadScript(sources, .remembered).text)
    P2PNODE_END
    """
  }
}
