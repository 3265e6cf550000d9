import Foundation
import Programs

/// One run of rsync between this computer and a machine that may be hostile.
struct Transfer: Sendable {
  /// rsync's exit status when a file has vanished during the copy, as temporary ones do.
  private static let vanishedStatus: Int32 = 24
  private static let spareBytes: Int64 = 1_000_000_000
  private static let noRoom = "this computer has no room for the files, or the machine sent more than its disk holds"

  let remote: RemoteFolder
  /// The file that gets rsync's progress, and in the end its statistics.
  let log: String

  /// Links are stored in a form that leads nowhere on this computer, and are sent back as they were.
  private var options: [String] {
    let preserved = ["--recursive", "--links", "--hard-links", "--perms", "--times", "--modify-window=-1"]
    let reporting = ["--info=progress2,stats2", "--no-human-readable", "--no-inc-recursive", "--outbuf=N"]
    return preserved + reporting + ["--munge-links", "--partial", "--protect-args", "--timeout=120"]
      + ["--rsh", remote.shell] + remote.excluded.map { "--exclude=\($0)" }
  }

  func send(_ folder: String, options extra: [String]) async throws(MirrorError) {
    do {
      try await run(["--mkpath", "--rsync-path", remote.restoringCommand] + extra + [folder + "/", remote.location])
    } catch {
      throw error.errorOutput.contains("No space left") ? .machineFull : .failed(error.firstMessage)
    }
  }

  /// Fills an empty folder. Files that one of the bases has are linked to it, and no base is changed.
  ///
  /// - Returns: the size of all files.
  func receive(into folder: String, bases: [String], requiresMarker: Bool) async throws(MirrorError) -> Int64 {
    let parent = URL(fileURLWithPath: folder).deletingLastPathComponent().path
    let floorBytes = max(Self.spareBytes, Self.freeBytes(at: parent) - (remote.maximumBytes ?? .max))
    // Nothing may run with the owner's rights, and the owner has to be able to read and remove everything.
    let safeModes = "--chmod=Fug-s,Fu+r,Du+rwx"
    let command = ["--rsync-path", requiresMarker ? remote.savingCommand : remote.rsync]
    let arguments = [safeModes] + command + bases.map { "--link-dest=\($0)" } + [remote.location, folder + "/"]
    do {
      try await run(arguments) { Self.freeBytes(at: parent) < floorBytes ? Self.noRoom : nil }
    } catch {
      if error.reason == Self.noRoom { try? Program.remove(folder) }
      if error.errorOutput.contains(RemoteFolder.missingMarker) { throw .emptied }
      throw .failed(error.status == nil ? error.reason : error.firstMessage)
    }
    return Self.tail(of: log).firstMatch(of: /Total file size: ([0-9]+)/).flatMap { Int64($0.1) } ?? 0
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

  /// How far the transfer with this log has come.
  static func percent(in log: String) -> Int? {
    tail(of: log).matches(of: #/ ([0-9]{1,3})% /#).last.flatMap { Int($0.1) }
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
  /// rsync's last line only names its exit status. The cause comes first.
  package var firstMessage: String {
    errorOutput.split(whereSeparator: \.isNewline).first.map { String($0.prefix(300)) } ?? reason
  }
}
