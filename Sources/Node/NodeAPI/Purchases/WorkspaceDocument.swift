import Market
import NodeCrypto
import WorkerProtocol

/// Files that follow their owner from rental to rental.
public struct WorkspaceDocument: Codable, Hashable, Sendable {
  /// What is happening to a workspace.
  public enum State: String, OpenEnum {
    /// Its lease is not ready yet.
    case waiting
    case restoring, running, saving
    /// It is being saved for the last time.
    case stopping
    case stopped, unknown
  }

  /// Its name.
  public var name: String
  /// What is happening to it.
  public var state: State
  /// The folder with its files on the node's computer.
  public var path: String
  /// `true` if it was made for a rental that named none.
  @OmittedIfFalse public var isAutomatic: Bool = false
  /// The id of the lease that has it, or had it last.
  public var lease: TradeID?
  /// When it was last saved. Nil if it never was.
  public var savedMs: Timestamp?
  /// The size of its files at that time.
  public var bytes: Int64?
  /// The progress of the current restore or save.
  public var percent: Int?
  /// How long the current restore or save may still take.
  public var remainingMs: TimeSpan?
  /// What the last save has left out.
  public var leftOut: [LeftOutDocument]?
  /// The files that each new machine fetches from their sources.
  public var downloads: [FileDownload]?
  /// The kinds of files that its owner has chosen to save too.
  public var alsoSaves: [LeftOutDocument.Kind]?
  /// Why the last restore or save has failed; nil if it has not.
  public var problem: String?
  /// Which files or changes could not be saved.
  public var warning: String?
  /// The request that resumes it on a machine like the last one. It has none of that rental's variables.
  public var request: PurchaseRequest?
  /// The folders with its earlier states, newest first.
  public var history: [String] = []

  public init(name: String, state: State, path: String) {
    self.name = name
    self.state = state
    self.path = path
  }

  /// Whether a workspace can have this name.
  public static func isName(_ text: String) -> Bool { text.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9._-]{0,63}/) != nil }

  /// Whether it is on a rental's machine, or is being saved from it.
  public func isActive(in rental: RentalDocument) -> Bool {
    state != .stopped && lease.map(rental.leases.contains) == true
  }
}

/// The body of `POST /v1/workspaces/{name}/attach`.
public struct AttachRequest: Codable, Hashable, Sendable {
  /// The id of a rented lease.
  public var lease: String

  public init(lease: String) { self.lease = lease }
}

extension API {
  /// Starts to save a machine that is already rented to a new or stopped workspace.
  public static let attachWorkspace = APIRoute<AttachRequest, WorkspaceDocument>(
    .post, "workspaces/:name/attach", repetition: .restartable)
  /// The node's workspaces, by name.
  public static let workspaces = APIRoute<NoBody, [WorkspaceDocument]>(.get, "workspaces")
  /// Ends a workspace's lease, and starts to save it for the last time.
  public static let stopWorkspace = APIRoute<NoBody, WorkspaceDocument>(
    .post, "workspaces/:name/stop", repetition: .restartable)
  /// Deletes a stopped workspace's files and their history.
  public static let deleteWorkspace = APIRoute<NoBody, WorkspaceDocument>(
    .delete, "workspaces/:name", repetition: .restartable, need: .nothing)
}
