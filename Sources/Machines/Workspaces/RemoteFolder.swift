import Programs

/// A folder on a rented machine, which a mirror is restored to and saved from.
package struct RemoteFolder: Sendable {
  /// What the machine prints when it lacks the marker.
  static let missingMarker = "p2pnode: the files were not restored here"
  /// What it prints when it has the marker, and must not be restored again.
  static let presentMarker = "p2pnode: the files have been restored here"

  /// The command that logs in, as rsync's `--rsh` takes it.
  package let shell: String
  package let host: String
  /// The command that runs rsync there.
  package let rsync: String
  package let path: String
  /// The file that a finished restore leaves on the machine. No two machines of a mirror may use the same path.
  package let marker: String
  /// A second marker outside of the folder, for a machine on which the first is easily deleted.
  package var spareMarker: String?
  /// Whether a save takes ``DatabaseSnapshots``.
  package var snapshotsDatabases = false
  /// rsync's patterns for what is neither saved nor restored.
  package var excluded: [String] = []
  /// Patterns for what is not saved, but is restored if the mirror has it. They begin with a slash, and a shell expands them as rsync does.
  package var unsaved: [String] = []
  /// Whether a restore leaves out each ``SecretFile``.
  package var withholdsSecrets: Bool = false
  /// Where a save reads the files, if that is not ``path``.
  package var savedPath: String?
  /// A pattern for the markers of earlier machines with the same disk, which a restore removes.
  package var earlierMarkers: String?
  /// The most that the saved files may take; nil if only the disk limits them.
  package var maximumBytes: Int64?

  /// The path and the marker must not contain characters that mean something to a shell.
  package init(shell: String, host: String, rsync: String, path: String, marker: String) {
    self.shell = shell
    self.host = host
    self.rsync = rsync
    self.path = path
    self.marker = marker
  }

  /// The `ssh` command that reads only one file of settings, as ``shell`` takes it.
  package static func shell(configuredIn path: String) -> String { "ssh -F \"\(path)\"" }

  func transfer(running command: String, log: String?) -> Transfer {
    Transfer(shell: shell, host: host, rsync: command, log: log)
  }

  /// What a script prints on the machine. It is sent as input, since the ssh server takes no long commands.
  package func output(of script: String) async throws(TransferError) -> String {
    do {
      let printed = try await BackgroundProgram.run(
        words(running: "/bin/sh"), input: script.asShellInput, within: .seconds(300))
      return String(decoding: printed, as: UTF8.self)
    } catch {
      throw .failed(error.firstMessage)
    }
  }

  func words(running command: String) -> [String] { ["sh", "-c", #"exec \#(shell) \#(host) "$0""#, command] }

  /// Receives the files and then writes the marker. The worker recognizes a copy by a command that ends in `rsync`.
  var restoringCommand: String {
    let removal = earlierMarkers.map { #"for m in \#($0); do [ "$m" = \#(marker) ] || rm -f "$m"; done; "# } ?? ""
    return #"marking_rsync() { \#(rsync) "$@" && : > \#(marker) && { \#(removal)\#(renewMarkers) }; }; marking_rsync"#
  }

  /// Commands that let only a machine without the marker continue.
  var refusingMarker: String { "! \(hasMarker) || { echo '\(Self.presentMarker)' >&2; exit 1; }; " }

  /// Commands that let only a machine with the restored files continue, and not one that has lost them.
  var requiringMarker: String { "\(hasMarker) || { echo '\(Self.missingMarker)' >&2; exit 1; }; \(renewMarkers) " }

  private var markers: [String] { [marker, spareMarker].compactMap { $0 } }
  private var hasMarker: String { "{ \(markers.map { "[ -e \($0) ]" }.joined(separator: " || ")); }" }

  /// The folder may be full or read-only, which is no reason to fail.
  private var renewMarkers: String { markers.map { "[ -e \($0) ] || (: > \($0)) 2> /dev/null; " }.joined() + "true;" }
}
