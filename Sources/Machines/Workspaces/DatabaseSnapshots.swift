import Files
import Foundation
import SystemPackage

/// Consistent copies of the SQLite databases that are in use during a save. rsync would read them half written.
///
/// The machine makes them with Python's `sqlite3`, if its image has that. This computer never opens them.
struct DatabaseSnapshots: Sendable {
  /// In some journal modes a copy blocks writers, who by default give up after five seconds.
  private static let maximumBytes = 256 << 20
  /// rsync gives up on a machine that is silent for two minutes.
  private static let maximumSeconds = 60
  private static let sidecarSuffixes = ["-wal", "-shm", "-journal"]

  /// It has no single quotes, so that it can be passed in them.
  private static let script = """
    import os, shutil, signal, sqlite3, sys, time
    signal.alarm(\(maximumSeconds))
    root, snapshots = sys.argv[1:]

    def is_in_use(path):
        files = [file for file in (path, path + "-wal") if os.path.isfile(file)]
        return any(os.path.getmtime(file) > time.time() - 600 for file in files)

    def copy(path):
        size = os.path.getsize(path)
        if size > \(maximumBytes) or shutil.disk_usage(root).free < 4 * size:
            return
        with open(path, "rb") as file:
            if file.read(15) != b"SQLite format 3":
                return
        unfinished = snapshots + ".new"
        source, target = sqlite3.connect(path), sqlite3.connect(unfinished)
        try:
            source.backup(target)
        finally:
            source.close()
            target.close()
        shutil.copymode(path, unfinished)
        destination = os.path.join(snapshots, os.path.relpath(path, root))
        os.makedirs(os.path.dirname(destination), exist_ok=True)
        os.rename(unfinished, destination)

    for folder, children, names in os.walk(root):
        children[:] = [name for name in children if not name.startswith(".p2pnode-")]
        for name in names:
            path = os.path.join(folder, name)
            try:
                if name.endswith((".db", ".sqlite", ".sqlite3")) and not os.path.islink(path) and is_in_use(path):
                    copy(path)
            except (OSError, sqlite3.Error):
                pass
    """

  /// Each save has a folder of its own, so that none takes the old copies that an interrupted one has left.
  let folderName = ".p2pnode-databases-\(UUID().uuidString)"

  /// A command that takes the copies, runs rsync and removes them. The worker recognizes a command that ends in `rsync`.
  func command(around rsync: String, in path: String) -> String {
    let remove = "rm -rf \(path)/.p2pnode-databases-* 2> /dev/null"
    let take = "python3 -I -c '\(Self.script)' \(path) \(path)/\(folderName) < /dev/null > /dev/null 2>&1"
    return #"copying_rsync() { \#(remove); \#(take); \#(rsync) "$@"; s=$?; \#(remove); return $s; }; copying_rsync"#
  }

  /// Puts the copies that have arrived in a folder in the place of their databases.
  func install(in folder: String) throws {
    let snapshots = "\(folder)/\(folderName)"
    guard let type = Stat(ofEntry: snapshots)?.type else { return }
    let names =
      type == .directory ? try FileManager.default.subpathsOfDirectory(atPath: snapshots) : []
    for name in names {
      let snapshot = "\(snapshots)/\(name)"
      let database = "\(folder)/\(name)"
      // A database may have been deleted since. The machine's links lead nowhere here.
      guard [snapshot, database].allSatisfy({ Stat(ofEntry: $0)?.type == .regular }), rename(snapshot, database) == 0
      else { continue }
      for suffix in Self.sidecarSuffixes { unlink(database + suffix) }
    }
    try FileManager.default.removeItem(atPath: snapshots)
  }
}
