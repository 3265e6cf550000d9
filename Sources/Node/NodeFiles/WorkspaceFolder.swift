import Files
import Foundation
import Keeping
import Market
import NodeAPI
import NodeCrypto
import Programs
import Running
import Store
import Workspaces

/// A workspace, in `workspaces/NAME` of the node's directory. The node attaches it to a lease, and its keeper, a process
/// of its own, restores and saves it.
package struct WorkspaceFolder: Sendable {
  /// The rental that the workspace belongs on. Only the node writes this.
  package struct Attachment: Codable, Sendable {
    /// The id of its first lease.
    package let lease: TradeID
    let request: PurchaseRequest
    /// `true` if its machine was in use before.
    @OmittedIfFalse var isAdopted: Bool = false
    /// From which the keys of its kept disks are derived; nil in older files.
    var diskSecret: String?
    /// `true` if the renter has asked for no workspace.
    @OmittedIfFalse var isAutomatic: Bool = false
    /// The API token that has rented the machine, and may see its files.
    package var token: String?
  }

  package static let parent = "workspaces"
  /// What a backup needs of a workspace's folder.
  package static let lastingEntries = [
    "files", "complete", "mirror.json", "rental.json", "status.json", "saving.json", "downloads.json", unlimitedMark,
  ]
  /// The entry with its earlier states.
  package static let history: String = "history"
  package static let allowedNames = "at most 64 letters, digits, dots, hyphens and underscores"
  /// The file that lifts an automatic workspace's limits.
  private static let unlimitedMark: String = "unlimited"
  private static let outdatedProblem = "its folder cannot be written, probably because your disk is full"

  package let name: String
  package let directory: DataDirectory

  /// - Parameter name: it has passed ``WorkspaceDocument/isName(_:)``.
  package init(_ name: String, in directory: DataDirectory) {
    self.name = name
    self.directory = DataDirectory(path: URL(fileURLWithPath: directory.path).path)
  }

  /// The workspace of a rental whose renter has asked for none.
  package init(automaticFor rental: TradeID, in directory: DataDirectory) {
    self.init("rental-\(rental.short(8))", in: directory)
  }

  /// The workspaces by the ids of their latest rentals, as far as a caller may see them. One with a name that the owner
  /// has chosen comes before an automatic one.
  package static func byRental(in directory: DataDirectory, visibleTo token: String? = nil) -> [TradeID:
    WorkspaceFolder]
  {
    var folders: [TradeID: WorkspaceFolder] = [:]
    // The node reports what cannot be read.
    for folder in (try? all(in: directory)) ?? [] {
      guard let attachment = try? folder.attachment(), token == nil || attachment.token == token else { continue }
      if !attachment.isAutomatic || folders[attachment.lease] == nil { folders[attachment.lease] = folder }
    }
    return folders
  }

  package static func all(in directory: DataDirectory) throws(FileError) -> [WorkspaceFolder] {
    try Folder.names(in: directory.resolve(parent)).filter(WorkspaceDocument.isName).map {
      WorkspaceFolder($0, in: directory)
    }
  }

  package var path: String { directory.resolve("\(Self.parent)/\(name)") }
  package func file(_ name: String) -> String { "\(path)/\(name)" }
  package var mirror: Mirror { Mirror(files: file("files"), records: path) }
  package var keeper: BackgroundCommand {
    BackgroundCommand(["workspace", name, "keep"], lockedIn: path, for: directory)
  }

  // MARK: The rental

  private var rentalFile: StateFile<Attachment> {
    let advice = "The saved files are not affected. Copy newer ones from the lease, then remove this file"
    return StateFile(file("rental.json"), version: 1, onDamage: .refuse(advice: advice))
  }

  /// Only the keeper writes this while it runs. Without it, the keeper asks the machine what has been restored.
  package var statusFile: StateFile<WorkspaceStatus> {
    StateFile(file("status.json"), version: 1, onDamage: .setAside { _ in })
  }

  package func attachment() throws -> Attachment? { try rentalFile.load() }

  package var isAutomatic: Bool { (try? attachment())?.isAutomatic == true }

  /// The id of the latest rental's first lease; nil if there was none.
  package func latestRental() throws -> TradeID? { try rentalFile.load()?.lease }

  /// The status of the latest rental; nil if there was none.
  package func status() throws -> WorkspaceStatus? {
    try rentalFile.load().map {
      WorkspaceStatus(
        rental: $0.lease, isAdopted: $0.isAdopted, isAutomatic: $0.isAutomatic, stored: try statusFile.load())
    }
  }

  /// The same; nil also if the workspace is stopped.
  package func activeStatus() throws -> WorkspaceStatus? { try status().flatMap { $0.state == .stopped ? nil : $0 } }

  package func unfinishedStatus() throws -> WorkspaceStatus? { try status()?.unfinished(after: statusFile.load()) }

  package func attach(to lease: TradeID, boughtWith request: PurchaseRequest, isInUse: Bool = false) throws {
    try Folder.create(path)
    for stale in KeeperRequest.allCases { try forget(stale) }
    // A new secret costs only the disks that were kept so far.
    let secret = (try? rentalFile.load()?.diskSecret) ?? Hex.encode(Sodium.randomBytes(count: 32))
    try rentalFile.save(Attachment(lease: lease, request: request, isAdopted: isInUse, diskSecret: secret))
    // A keeper gives up on a lease that a restored node does not know yet.
    if isInUse, try status()?.state == .stopped { try statusFile.remove() }
    try resume()
  }

  package func attachAutomatically(to lease: TradeID, boughtWith request: PurchaseRequest, by token: String?) throws {
    var resuming = request
    resuming.workspace = name
    try Folder.create(path)
    try rentalFile.save(Attachment(lease: lease, request: resuming, isAutomatic: true, token: token))
    try resume()
  }

  /// The key of its kept disk at a provider; nil before its first rental.
  package func diskKey(at provider: String) throws -> String? {
    try rentalFile.load()?.diskSecret.map { (Blake2b.hash(Array(($0 + provider).utf8)) as Digest).short(32) }
  }

  /// Starts the keeper, unless it runs or has nothing to do.
  package func resume() throws {
    if try activeStatus() != nil { try keeper.start() }
  }

  /// Why it cannot be deleted; nil if it can.
  package var obstacleToDeleting: String? {
    let workspace = document
    guard workspace.state != .stopped else { return nil }
    let unknown = workspace.state == .unknown ? workspace.problem : nil
    return unknown ?? "workspace \(name) is on a machine. First run: p2pnode workspace \(name) stop"
  }

  /// Removes the files and their history.
  ///
  /// - Throws: if its keeper runs.
  package func delete() throws {
    let lock = try DirectoryLock(directory: path)
    defer { withExtendedLifetime(lock) {} }
    // An interrupted removal must not leave a workspace that looks whole.
    let doomed = directory.resolve("\(Self.parent)/.deleted-\(name)")
    try Program.remove(doomed)
    guard rename(path, doomed) == 0 else { throw FileError.unwritable(path: path, errno: errno) }
    try Program.remove(doomed)
  }

  /// Removes an automatic workspace that has stopped without anything to show or to report.
  package func deleteIfUnused() throws {
    guard let status = try status(), status.isAutomatic, status.state == .stopped, status.problem == nil,
      status.remainder == nil, try mirror.history().isEmpty, try ResultFolder(of: self).files().isEmpty
    else { return }
    try delete()
  }

  // MARK: What is saved

  /// Whether it takes only ``FetchRoom/allowanceBytes(isLast:isRelayed:freeBytes:usedBytes:)``.
  package var isLimited: Bool { isAutomatic && access(file(Self.unlimitedMark), F_OK) != 0 }

  /// Lets it take all files from now on. If it has stopped without some, it tries its last save again.
  package func liftLimits() throws {
    guard isLimited else { return }
    try WholeFile.replace(file(Self.unlimitedMark), with: "")
    guard var known = try status(), known.state == .stopped, known.remainder != nil else { return }
    known.state = .stopping
    try statusFile.save(known)
  }

  func limitText(of remainder: String) -> String {
    "Not saved, because a workspace without a name takes at most 20 GB: \(remainder). To save that too: p2pnode workspace \(name) save"
  }

  /// What its limits keep from being saved, and for how long that can still be changed; nil if there is nothing.
  private func remainderText(of status: WorkspaceStatus) -> String? {
    guard let remainder = status.remainder, isLimited else { return nil }
    guard status.state == .stopped else {
      return "Left for the last save, which takes more: \(remainder). To save that now: p2pnode workspace \(name) save"
    }
    guard let leftMs = status.fetchEndMs.map({ $0 - ComputerTime.now.assumedNodeMs }), leftMs > 0 else { return nil }
    let time = DurationText.brief(leftMs)
    return "\(limitText(of: remainder)) (within \(time), unless the provider needs the space)"
  }

  private struct Saving: Codable {
    var also: [LeftOutDocument.Kind]
  }

  private var savingFile: StateFile<Saving> {
    StateFile(
      file("saving.json"), version: 1,
      onDamage: .refuse(advice: "Choose again with: p2pnode workspace \(name) --save KINDS"))
  }

  /// The kinds of files that are saved although they are usually left out.
  package func alsoSaved() throws -> [LeftOutDocument.Kind] { try savingFile.load()?.also ?? [] }

  package func setAlsoSaved(_ kinds: [LeftOutDocument.Kind]) throws {
    try WholeFile.remove(savingFile.path)
    if !kinds.isEmpty { try savingFile.save(Saving(also: kinds)) }
  }

  private var downloadsFile: StateFile<WorkspaceDownloads> {
    let advice = "It has the links of the workspace's downloads. Mend it, or remove it and download them again"
    return StateFile(file("downloads.json"), version: 1, onDamage: .refuse(advice: advice))
  }

  func downloads() throws -> WorkspaceDownloads { try downloadsFile.load() ?? WorkspaceDownloads() }

  package func changeDownloads(_ change: (inout WorkspaceDownloads) throws -> Void) throws {
    let known = try downloads()
    var changed = known
    try change(&changed)
    if changed != known { try downloadsFile.save(changed) }
  }

  /// Nil unless its first large save is under way or has just finished.
  package var largeSaveText: String? {
    (try? status())?.state == .stopped ? nil : (try? downloads())?.largeSaveText(workspace: name)
  }

  // MARK: Requests

  /// Does nothing if the workspace is stopped.
  package func ask(to request: KeeperRequest) throws {
    guard try activeStatus() != nil else { return }
    try WholeFile.replace(file(request.rawValue), with: "")
    try resume()
  }

  package func isAsked(to request: KeeperRequest) -> Bool { access(file(request.rawValue), F_OK) == 0 }

  package func forget(_ request: KeeperRequest) throws { try WholeFile.remove(file(request.rawValue)) }

  // MARK: Showing

  package var document: WorkspaceDocument {
    var document = WorkspaceDocument(name: name, state: .stopped, path: mirror.files)
    do {
      let record = try mirror.record()
      document.savedMs = record.savedMs
      document.bytes = record.bytes
      document.history = try mirror.history()
      document.request = try rentalFile.load()?.request
      // Read before the status, which the keeper writes before it removes the request.
      let isStopping = isAsked(to: .stop)
      guard let status = try status() else { return document }
      let state = statusFile.isOutdated ? .unknown : status.state
      document.state = isStopping && status.state != .stopped ? .stopping : state
      document.lease = status.lease
      document.isAutomatic = status.isAutomatic
      if let program = status.program { document.request?.run(program) }
      let saved = try alsoSaved()
      document.alsoSaves = saved.isEmpty ? nil : saved
      document.leftOut = status.leftOut
      // The first attempt after the end may come before the provider is ready for it.
      document.problem = (document.state == .stopping ? nil : status.problem) ?? status.trouble(now: .now)
      if state == .unknown { document.problem = Self.outdatedProblem }
      let edits = try mirror.displacedEdits().map { "files were edited here while it ran, and are now only in \($0)" }
      let downloads = try downloads()
      document.downloads = downloads.sources.isEmpty ? nil : downloads.sources
      let advice = [downloads.missingText(workspace: name), downloads.largeSaveText(workspace: name)]
      let warnings = ([status.warning, edits, remainderText(of: status)] + (state == .stopped ? [] : advice))
        .compactMap { $0 }
      document.warning = warnings.isEmpty ? nil : warnings.joined(separator: "; ")
      document.percent = Mirror.percent(in: file("progress"))
      document.remainingMs = Mirror.remainingMs(in: file("progress"))
    } catch {
      document.state = .unknown
      document.problem = "\(error)"
    }
    return document
  }

  /// Whether it has no files to restore.
  package var isNew: Bool { (try? Folder.names(in: mirror.files))?.isEmpty == true }

  /// Why its files are at risk, and what helps; nil if they are not.
  package var trouble: String? {
    let known: WorkspaceStatus?
    do { known = try status() } catch { return "Workspace \(name) may not be saved: \(error)" }
    guard let known else { return nil }
    guard let cause = statusFile.isOutdated ? Self.outdatedProblem : known.trouble(now: .now) else {
      return known.state == .stopped ? remainderText(of: known).map { "Workspace \(name): \($0)" } : nil
    }
    guard known.mayHaveHadWork else { return "Workspace \(name) is not restored: \(cause)." }
    guard known.state != .stopped else { return "Workspace \(name) may lack its latest changes: \(cause)." }
    return "Workspace \(name) is not being saved: \(cause). Fix that, or copy /workspace from lease "
      + "\(IdentifierPrefix.short(known.lease)) before its provider deletes the files."
  }

  /// Stops reporting that a stopped workspace lacks its last save.
  package func dismissTrouble() throws {
    guard var known = try status(), known.state == .stopped, known.failures != nil || known.fetchEndMs != nil else {
      return
    }
    known.failures = nil
    known.fetchEndMs = nil
    try statusFile.save(known)
  }
}

extension PurchaseRequest {
  /// Replaces the image and the command that it was first made with.
  fileprivate mutating func run(_ program: WorkspaceStatus.Program) {
    command = program.command
    environment = program.environment
    for index in (machines ?? []).indices where machines?[index].image != program.image {
      machines?[index].image = program.image
      machines?[index].template = nil
    }
  }
}
