import Files
import Foundation
import Market
import NodeAPI
import Workspaces

/// A workspace, in `workspaces/NAME` of the node's directory. The node attaches it to a lease, and its keeper, a process
/// of its own, restores and saves it.
package struct WorkspaceFolder: Sendable {
  /// The rental that the workspace belongs on. Only the node writes this.
  package struct Rental: Codable, Sendable {
    /// The id of its first lease.
    package let lease: String
    let request: PurchaseRequest
  }

  /// The keeper's progress with a rental. Only the keeper writes this.
  package struct Status: Codable, Equatable, Sendable {
    /// The id of the rental's first lease.
    package let rental: String
    /// The id of the lease that has the machine now.
    package var lease: String
    package var state = WorkspaceDocument.State.waiting
    package var isRestored = false
    package var problem: String?
    /// Why the rental before this one was left without its last save.
    package var warning: String?

    package init(rental: String) {
      self.rental = rental
      lease = rental
    }
  }

  /// What the owner asks of the keeper. Each is a file, which the keeper removes when it has finished or failed.
  package enum Wish: String, CaseIterable, Sendable {
    case save, stop
  }

  package static let parent = "workspaces"
  package static let allowedNames = "at most 64 letters, digits, dots, hyphens and underscores"

  package let name: String
  package let directory: DataDirectory

  /// - Parameter name: it has passed ``isName(_:)``.
  package init(_ name: String, in directory: DataDirectory) {
    self.name = name
    self.directory = DataDirectory(path: URL(fileURLWithPath: directory.path).path)
  }

  package static func isName(_ text: String) -> Bool { text.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9._-]{0,63}/) != nil }

  package static func all(in directory: DataDirectory) throws(FileError) -> [WorkspaceFolder] {
    try Folder.names(in: directory.resolve(parent)).filter(isName).map { WorkspaceFolder($0, in: directory) }
  }

  package var path: String { directory.resolve("\(Self.parent)/\(name)") }
  package func file(_ name: String) -> String { "\(path)/\(name)" }
  package var mirror: Mirror { Mirror(files: file("files"), records: path) }
  package var keeper: BackgroundCommand {
    BackgroundCommand(["workspace", name, "keep"], lockedIn: path, for: directory)
  }

  // MARK: The rental

  private var rentalFile: StateFile<Rental> { stateFile("rental.json") }
  package var statusFile: StateFile<Status> { stateFile("status.json") }

  private func stateFile<Document>(_ name: String) -> StateFile<Document> {
    let advice = "The saved files are not affected. Copy newer ones from the lease, then remove this file"
    return StateFile(file(name), version: 1, onDamage: .refuse(advice: advice))
  }

  /// The status of the latest rental; nil if there was none.
  package func status() throws -> Status? {
    guard let rental = try rentalFile.load() else { return nil }
    let stored = try statusFile.load()
    guard stored?.rental != rental.lease else { return stored }
    var status = Status(rental: rental.lease)
    if let stored, stored.isRestored, let problem = stored.problem {
      status.warning = "the last changes on lease \(IdentifierPrefix.short(stored.lease)) may be missing: \(problem)"
    }
    return status
  }

  /// The rental to work on. An earlier one that has not had its last save comes before the latest.
  package func unfinishedStatus() throws -> Status? {
    try [statusFile.load(), status()].compactMap { $0 }.first { $0.state != .stopped }
  }

  package func attach(to lease: String, boughtWith request: PurchaseRequest) throws {
    try Folder.create(path)
    for wish in Wish.allCases { try forget(wish) }
    try rentalFile.save(Rental(lease: lease, request: request))
    try resume()
  }

  /// Starts the keeper, unless it runs or has nothing to do.
  package func resume() throws {
    if let status = try status(), status.state != .stopped { try keeper.start() }
  }

  // MARK: Wishes

  /// Does nothing if the workspace is stopped.
  package func ask(to wish: Wish) throws {
    guard let status = try status(), status.state != .stopped else { return }
    try WholeFile.replace(file(wish.rawValue), with: "")
    try resume()
  }

  package func isAsked(to wish: Wish) -> Bool { access(file(wish.rawValue), F_OK) == 0 }

  package func forget(_ wish: Wish) throws { try WholeFile.remove(file(wish.rawValue)) }

  // MARK: Showing

  package var document: WorkspaceDocument {
    var document = WorkspaceDocument(name: name, state: .stopped, path: mirror.files)
    do {
      let record = try mirror.record()
      document.savedMs = record.savedMs
      document.bytes = record.bytes
      document.history = try mirror.history()
      document.request = try rentalFile.load()?.request
      // Read before the status, which the keeper writes before it removes the wish.
      let isStopping = isAsked(to: .stop)
      guard let status = try status() else { return document }
      document.state = isStopping && status.state != .stopped ? .stopping : status.state
      document.lease = status.lease
      document.problem = status.problem
      document.warning = status.warning
      document.percent = Mirror.percent(in: file("progress"))
    } catch {
      document.problem = "\(error)"
    }
    return document
  }
}
