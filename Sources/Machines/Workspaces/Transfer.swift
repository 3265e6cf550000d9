import Foundation
import Programs

/// One run of rsync between this computer and a machine that may be hostile.
struct Transfer: Sendable {
  /// rsync's exit status when a file has vanished during the copy, as temporary ones do.
  private static let vanishedStatus: Int32 = 24
  private static let spareBytes: Int64 = 1_000_000_000
  private static let leastTimedBytes: Int64 = 10_000_000
  private static let noRoom = "this computer has no room for the files"
  private static let tooMuch = "the machine sent more than its disk holds"

  let remote: RemoteFolder
  /// The file that gets rsync's progress.
  let log: String

  /// Links are stored in a form that leads nowhere on this computer, and are sent back as they were.
  private var options: [String] {
    let preserved = ["--recursive", "--links", "--hard-links", "--sparse", "--perms", "--times", "--modify-window=-1"]
    let reporting = ["--info=progress2", "--no-human-readable", "--no-inc-recursive", "--outbuf=N"]
    return preserved + reporting + ["--munge-links", "--partial", "--protect-args", "--timeout=120"]
      + ["--rsh", remote.shell]
  }

  private var exclusions: [String] { remote.excluded.map { "--exclude=\($0)" } }

  func send(_ folder: String, _ manner: Mirror.Restoring) async throws(MirrorError) {
    let extra: [String] =
      switch manner {
      case .once: []
      case .exactly: ["--delete"]
      case .keepingNewer: ["--update", "--backup", "--suffix=.before-restore"]
      }
    let command = (manner == .once ? remote.refusingMarker : "") + remote.restoringCommand
    do {
      try await run(["--mkpath", "--rsync-path", command] + extra + exclusions + [folder + "/", remote.location])
    } catch {
      guard !error.errorOutput.contains(RemoteFolder.presentMarker) else { return }
      throw error.errorOutput.contains("No space left") ? .machineFull : .failed(error.firstMessage)
    }
  }

  /// Fills an empty folder. Files that one of the bases has are linked to it, and no base is changed.
  ///
  /// - Returns: the disk space that the files take.
  func receive(into folder: String, bases: [String], requiresMarker: Bool) async throws(MirrorError) -> Int64 {
    let parent = URL(fileURLWithPath: folder).deletingLastPathComponent().path
    let maximumBytes = remote.maximumBytes ?? .max
    let freeBefore = Self.freeBytes(at: parent)
    // Nothing may run with the owner's rights, and the owner has to be able to read and remove everything.
    let safeModes = "--chmod=Fug-s,Fu+r,Du+rwx"
    let snapshots = remote.snapshotsDatabases ? DatabaseSnapshots() : nil
    let rsync = snapshots?.command(around: remote.rsync, in: remote.path) ?? remote.rsync
    var arguments = [safeModes, "--rsync-path", (requiresMarker ? remote.requiringMarker : "") + rsync]
    if let snapshots { arguments.append("--include=/\(snapshots.folderName)") }
    arguments += exclusions + remote.unsaved.map { "--exclude=\($0)" }
    arguments += bases.map { "--link-dest=\($0)" } + [remote.savedLocation, folder + "/"]
    do {
      try await run(arguments) {
        let free = Self.freeBytes(at: parent)
        guard free >= Self.spareBytes else { return Self.noRoom }
        // Other programs use up space too, but measuring the folder is slow.
        guard freeBefore - free > maximumBytes else { return nil }
        return Program.usedBytes(in: folder) > maximumBytes ? Self.tooMuch : nil
      }
    } catch {
      if [Self.noRoom, Self.tooMuch].contains(error.reason) { try? Program.remove(folder) }
      if error.errorOutput.contains(RemoteFolder.missingMarker) { throw .emptied }
      throw .failed(error.status == nil ? error.reason : error.firstMessage)
    }
    do { try snapshots?.install(in: folder) } catch { throw .failed(error.localizedDescription) }
    return Program.usedBytes(in: folder)
  }

  private func run(_ arguments: [String], unless problem: (@Sendable () -> String?)? = nil)
    async throws(Program.Failure)
  {
    do {
      let words = ["sh", "-c", #"exec rsync "$@" > "$0""#, log] + options + arguments
      _ = try await BackgroundProgram.run(words, unless: problem)
    } catch {
      guard error.status == Self.vanishedStatus else { throw error }
    }
  }

  /// The progress of the transfer that writes this log.
  static func percent(in log: String) -> Int? {
    tail(of: log).matches(of: #/ ([0-9]{1,3})% /#).last.flatMap { Int($0.1) }
  }

  /// rsync's estimate of the time left. A line that ends a file has the elapsed time in that place.
  static func remainingMs(in log: String) -> Int64? {
    let estimates = tail(of: log).matches(of: #/B\/s +([0-9]{1,4}):([0-9]{2}):([0-9]{2})(?! \(xfr)/#)
    guard let (_, hours, minutes, seconds) = estimates.last?.output else { return nil }
    return [hours, minutes, seconds].reduce(0) { $0 * 60 + (Int64($1) ?? 0) } * 1000
  }

  /// The speed of the transfer that has written this log; nil if it was too small to tell.
  static func bytesPerSecond(in log: String, duration: Duration) -> Int64? {
    let bytes = tail(of: log).matches(of: #/([0-9]{1,15}) +[0-9]{1,3}% /#).last.flatMap { Int64($0.1) } ?? 0
    return bytes < leastTimedBytes ? nil : max(1, Int64(Double(bytes) / max(0.001, duration / .seconds(1))))
  }

  private static func tail(of path: String) -> String {
    guard let file = FileHandle(forReadingAtPath: path), let end = try? file.seekToEnd() else { return "" }
    defer { try? file.close() }
    try? file.seek(toOffset: end - min(end, 2000))
    return String(decoding: (try? file.readToEnd()) ?? Data(), as: UTF8.self)
  }

  private static func freeBytes(at path: String) -> Int64 {
    var status = statvfs()
    return statvfs(path, &status) == 0 ? Int64(status.f_bavail) * Int64(status.f_frsize) : 0
  }
}

extension Program.Failure {
  /// rsync's last line only names its exit status. The cause comes first, and is trimmed to fit into a sentence.
  package var firstMessage: String {
    // ssh says this when its proxy ends without a connection, and the proxy's own reason is not always there.
    guard !errorOutput.hasPrefix("kex_exchange_identification") else { return "the machine does not answer" }
    guard let line = errorOutput.split(whereSeparator: \.isNewline).first else { return reason }
    return String(line.prefix(300)).replacing(/^error: |\.$/, with: "")
  }
}
