import CVersion

/// The software's version.
package enum Version {
  /// By Semantic Versioning 2.0.0.
  package static let current = "0.4.0"
  /// The commit that the program was built from; nil in a developer's build, which is not told.
  package static let commit: String? = {
    let commit = String(cString: p2pnode_commit())
    return commit == "development" ? nil : commit
  }()
  /// What `--version` prints.
  package static var text: String { "\(current) (\(commit.map { "commit \($0)" } ?? "development"))" }
}
