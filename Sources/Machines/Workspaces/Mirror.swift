import Files
import Foundation
import Keeping
import Market
import Programs
import SystemPackage

/// A folder on this computer that is restored to rented machines and saved from them, with its earlier states.
///
/// A save fills a new folder, in which unchanged files are hard links, and puts it in place only once it is complete. So
/// a machine never writes to the present files or to the history, and never learns of the history.
package struct Mirror: Sendable {
  package struct Record: Codable, Sendable {
    /// The marker of the machine whose files the mirror equals; nil if several have contributed.
    fileprivate var writer: String?
    /// Whether a machine has started from the present files.
    fileprivate var isStartingPoint = false
    /// A digest of the names, sizes, times and modes that the last save or restore left. A local edit changes it.
    fileprivate var fingerprint: String?
    /// The name of the last generation that has local edits which no machine got.
    fileprivate var editedGeneration: String?
    package fileprivate(set) var savedMs: Timestamp?
    package fileprivate(set) var bytes: Int64?
    /// The markers of the latest machines that have had their last save.
    var endedMachines: [String]?
    /// The secrets among the files that have the ``fingerprint``; nil if they have not been searched.
    package internal(set) var secrets: [String]?
    /// The secrets that the last machine did not get. Its saves must not delete them.
    fileprivate var withheld: [String]?
    fileprivate var restoredBytesPerSecond: Int64?
    fileprivate var savedBytesPerSecond: Int64?

    /// How fast the next restore may be. Many lines send more slowly than they receive, so a restore is the better guide.
    package var bytesPerSecond: Int64? { restoredBytesPerSecond ?? savedBytesPerSecond }
  }

  /// What a restore does with the files that the machine has.
  package enum Restoring: Sendable {
    /// The mirror's files replace those of the same name, unless the machine has been restored already.
    case once
    /// Files that the mirror lacks are deleted, too.
    case exactly
    /// Newer files on the machine stay, and the others are renamed.
    case keepingNewer
  }

  /// The folder with the present files.
  package let files: String
  /// The folder for everything else, on the same file system.
  let records: String

  package init(files: String, records: String) {
    self.files = files
    self.records = records
  }

  private var historyFolder: String { records + "/history" }
  var incoming: String { records + "/incoming" }
  var interrupted: String { records + "/interrupted" }
  private var complete: String { records + "/complete" }
  /// Without the record, the next save merges and pins, which loses nothing.
  var recordFile: StateFile<Record> {
    StateFile(records + "/mirror.json", version: 1, onDamage: .setAside { _ in })
  }

  package func record() throws -> Record { try recordFile.load() ?? Record(isStartingPoint: true) }

  /// The folders with the earlier states, newest first.
  package func history() throws -> [String] {
    try generations().sorted { $0.replacedMs > $1.replacedMs }.map(path(of:))
  }

  /// The folder in the history that has what was last edited here while a machine had the files; nil if there is none.
  package func displacedEdits() throws -> String? {
    try record().editedGeneration.map { "\(historyFolder)/\($0)" }.flatMap { exists($0) ? $0 : nil }
  }

  /// Keeps saves from changing the files and the history while `body` reads them.
  package func withoutSaves(_ body: () async throws -> Void) async throws { try await locked(LOCK_SH, body) }

  /// The progress of the restore or save that writes this log.
  package static func percent(in log: String) -> Int? { TransferLog.percent(in: log) }

  /// How long it may still take.
  package static func remainingMs(in log: String) -> TimeSpan? { TransferLog.remainingMs(in: log) }

  // MARK: Restoring and saving

  /// - Parameter log: the file that gets rsync's progress.
  package func restore(to remote: RemoteFolder, _ manner: Restoring, log: String) async throws {
    try await locked(LOCK_EX) { try prepareFiles() }
    try await locked(LOCK_SH) {
      let sent = try await fingerprint(of: files)
      let earlier = try record()
      let secrets =
        if let known = earlier.secrets, sent == earlier.fingerprint { known } else { try await findSecrets() }
      let withheld = remote.withholdsSecrets ? secrets : []
      let duration = try await SuspendingClock().measure {
        try await send(to: remote, manner, without: withheld, log: log)
      }
      var record = try record()
      record.secrets = secrets
      record.withheld = withheld
      if let speed = TransferLog.bytesPerSecond(in: log, duration: duration) { record.restoredBytesPerSecond = speed }
      record.fingerprint = sent
      record.editedGeneration = nil
      record.writer = remote.marker
      record.isStartingPoint = true
      try recordFile.save(record)
    }
  }

  /// Makes the files equal to the machine's. If another machine has saved or restored them since this one did, the newer
  /// version of each file wins and nothing is deleted.
  ///
  /// - Parameter requiresMarker: false also takes the files of a machine that has no marker, without deleting any.
  ///   Files that were edited on this computer since the last save stay in the history for a week.
  /// - Returns: the plan that it has followed, with what did not fit.
  @discardableResult
  package func save(from remote: RemoteFolder, requiresMarker: Bool = true, log: String) async throws -> FetchPlan {
    try await locked(LOCK_EX) {
      try prepareFiles()
      try await setAsideInterruptedSave()
      let start = SuspendingClock.now
      let plan = try await receive(from: remote, requiresMarker: requiresMarker, log: log)
      var record = try record()
      record.secrets = nil
      // One that the renter has written on the machine is an ordinary file of that machine.
      record.withheld?.removeAll { exists("\(incoming)/\($0)") }
      try await linkPresentFiles(matching: (record.withheld ?? []).map(FetchListing.pattern))
      let bytes = Program.usedBytes(in: incoming)

      if let speed = TransferLog.bytesPerSecond(in: log, duration: .now - start) { record.savedBytesPerSecond = speed }
      let isLastWriter = record.writer == remote.marker
      let isOnlyWriter = requiresMarker && isLastWriter
      if !isOnlyWriter { try await addPresentFiles(replacingOlderOnes: !isLastWriter) }
      let received = try await fingerprint(of: incoming)
      let isUnchanged = try await fingerprint(of: files) == record.fingerprint

      let nowMs = Timestamp(Date())
      let hasShrunk = isOnlyWriter && bytes < (record.bytes ?? 0) / 2
      let isRescue = isLastWriter && !requiresMarker
      let isPinned = record.isStartingPoint || hasShrunk || isRescue || !isUnchanged
      let dropsUnsaved = try await matches(of: remote.unsaved, in: files) != matches(of: remote.unsaved, in: incoming)
      let generation = Generation(replacedMs: nowMs, isPinned: isPinned, isPermanent: dropsUnsaved)
      try replaceFiles(keepingThemAs: generation)
      if !isUnchanged, record.fingerprint != nil { record.editedGeneration = generation.name }
      record.writer = isOnlyWriter ? remote.marker : nil
      record.isStartingPoint = false
      record.fingerprint = received
      record.savedMs = nowMs
      record.bytes = bytes
      try recordFile.save(record)

      let expired = Generation.expired(among: try generations(), nowMs: nowMs).map(path(of:))
      for folder in expired + [interrupted].filter(exists) { try Program.remove(folder) }
      return plan
    }
  }

  // MARK: Folders

  /// What interrupted saves have received need not be sent again.
  private func setAsideInterruptedSave() async throws {
    guard exists(incoming) else { return }
    guard exists(interrupted) else { return try move(incoming, to: interrupted) }
    // A file may have become a folder in between. That one is sent again.
    _ = try? await BackgroundProgram.run(["cp", "-al", "--remove-destination", incoming + "/.", interrupted])
    try Program.remove(incoming)
  }

  /// Links the present files into the incoming folder.
  private func addPresentFiles(replacingOlderOnes: Bool) async throws {
    let words =
      replacingOlderOnes
      ? ["cp", "-alu", "--remove-destination"] : ["rsync", "--archive", "--ignore-existing", "--link-dest=\(files)"]
    _ = try await BackgroundProgram.run(words + [files + "/.", incoming])
  }

  /// The paths below a folder that match some of rsync's patterns.
  private func matches(of patterns: [String], in folder: String) async throws -> [UInt8] {
    guard !patterns.isEmpty else { return [] }
    let script =
      #"cd "$0" && IFS= && for pattern; do for path in .$pattern; do [ ! -e "$path" ] || echo "$path"; done; done"#
    return try await BackgroundProgram.run(["sh", "-c", script, folder] + patterns)
  }

  /// Reads each small one of the present files.
  func findSecrets() async throws -> [String] {
    let listing = try await BackgroundProgram.run(["find", files, "-type", "f", "-printf", "%P\\0"])
    let names = listing.split(separator: 0).lazy.map { String(decoding: $0, as: UTF8.self) }
    return names.filter { SecretFile.isSecret($0, in: files, isHome: true) }.sorted()
  }

  private func fingerprint(of folder: String) async throws -> String {
    let script = #"cd "$0" && find . ! -type d -printf '%P %s %T@ %m\0' | LC_ALL=C sort -z | sha256sum"#
    return String(decoding: try await BackgroundProgram.run(["sh", "-c", script, folder]).prefix(64), as: UTF8.self)
  }

  private func replaceFiles(keepingThemAs generation: Generation) throws {
    try move(incoming, to: complete)
    // An empty folder is not worth keeping.
    if rmdir(files) != 0 {
      try Folder.create(historyFolder)
      try move(files, to: path(of: generation))
    }
    try move(complete, to: files)
  }

  /// Finishes a replacement that a crash has interrupted, or creates the folder for a new mirror.
  func prepareFiles() throws {
    if exists(complete) {
      if exists(files) { try Program.remove(incoming) }
      try move(complete, to: exists(files) ? incoming : files)
    }
    // Files that were lost here have not been deleted, and a kept disk may have the only copy.
    if !exists(files) { try Program.remove(listsFolder) }
    try Folder.create(files)
    // The machine's folder gets this mode, and its ssh server refuses a home that others can write to.
    chmod(files, 0o755)
  }

  private func generations() throws -> [Generation] { try Folder.names(in: historyFolder).compactMap(Generation.init) }

  private func path(of generation: Generation) -> String { "\(historyFolder)/\(generation.name)" }

  func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  private func move(_ source: String, to target: String) throws {
    guard rename(source, target) == 0 else { throw FileError.unwritable(path: target, errno: errno) }
  }

  /// Several jobs can use one mirror, each from a process of its own.
  func locked<Value>(_ operation: Int32, _ body: () async throws -> Value) async throws -> Value {
    try Folder.create(records)
    let path = records + "/mirror.lock"
    let descriptor = try FileDescriptor(opening: path, .readWrite, .create).rawValue
    defer {
      flock(descriptor, LOCK_UN)
      close(descriptor)
    }
    while flock(descriptor, operation | LOCK_NB) != 0 {
      guard errno == EWOULDBLOCK else { throw FileError.unwritable(path: path, errno: errno) }
      try await Task.sleep(for: .milliseconds(50))
    }
    return try await body()
  }
}
