/// A folder on a rented machine, which a mirror is restored to and saved from.
package struct RemoteFolder: Sendable {
  /// What the machine prints when it lacks the marker.
  static let missingMarker = "p2pnode: the files were not restored here"

  /// The command that logs in, as rsync's `--rsh` takes it.
  package let shell: String
  package let host: String
  /// The command that runs rsync there.
  package let rsync: String
  package let path: String
  /// The file that a finished restore leaves on the machine. No two machines of a mirror may use the same path.
  package let marker: String
  /// rsync's patterns for what is neither saved nor restored.
  package var excluded: [String] = []
  /// The most that one save may write to this computer; nil for all but the last gigabyte.
  package var maximumBytes: Int64?

  /// The path and the marker must not contain characters that mean something to a shell.
  package init(shell: String, host: String, rsync: String, path: String, marker: String) {
    self.shell = shell
    self.host = host
    self.rsync = rsync
    self.path = path
    self.marker = marker
  }

  var location: String { "\(host):\(path)/" }

  /// Receives the files and then writes the marker. The worker recognizes a copy by a command that ends in `rsync`.
  var restoringCommand: String { #"marking_rsync() { \#(rsync) "$@" && : > \#(marker); }; marking_rsync"# }

  /// Sends the files only if they are the restored ones, and not those of a machine that has lost them.
  var savingCommand: String { "[ -e \(marker) ] || { echo '\(Self.missingMarker)' >&2; exit 1; }; \(rsync)" }
}
