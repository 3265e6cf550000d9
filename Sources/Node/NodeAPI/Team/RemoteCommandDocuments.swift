import Foundation
import Market

/// A command line.
public struct RemoteCommandRequest: Codable, Hashable, Sendable {
  /// The words after `p2pnode`.
  public var words: [String]
  /// The caller's public Ed25519 key, which the token's leases then let in.
  public var sshKey: String?
  /// Whether a person can answer questions.
  @OmittedIfFalse public var isInteractive: Bool = false
  /// The width of the caller's terminal; nil without one.
  public var columns: Int?
  /// How far the caller's clock is ahead of UTC.
  public var utcOffsetMinutes: Int?

  /// Whether it ends a lease or stops jobs, which no limit prevents.
  public var isStopping: Bool {
    words.first == "end" || (["job", "jobs"].contains(words.first) && words.contains("stop"))
  }

  public init(words: [String]) { self.words = words }
}

/// A command that has started.
public struct RemoteCommandDocument: Codable, Hashable, Sendable {
  /// Its id.
  public var id: String

  public init(id: String) { self.id = id }
}

/// Asks for a command's next step.
public struct RemoteStepRequest: Codable, Hashable, Sendable {
  /// How many steps the caller has received. Repeating a number returns the same step.
  public var number: Int
  /// The answer to the `request` of the previous step.
  public var answer: String?
}

/// What a command has done since the previous step.
public struct RemoteStepDocument: Codable, Hashable, Sendable {
  /// Its standard error, in Base64.
  public var errors: Data = Data()
  /// Its standard output, in Base64.
  public var output: Data = Data()
  /// What it waits for.
  public var request: ClientRequest?
  /// Its exit status, in the last step.
  public var status: Int32?

  /// A step in which nothing has happened.
  public init() {}
}

/// The limits that a client checks before it uploads.
public struct UploadRoom: Codable, Hashable, Sendable {
  /// The bytes that are free. Each file and folder takes 4,096 beyond its size.
  public var bytes: Int64
  /// The most files and folders.
  public var files: Int
  /// What to tell a user whose files do not fit.
  public var advice: String

  public init(bytes: Int64, files: Int, advice: String) {
    self.bytes = bytes
    self.files = files
    self.advice = advice
  }
}

/// What a command needs from the caller's computer. Grant only what the user has typed.
public struct ClientRequest: Codable, Hashable, Sendable {
  /// What the caller does, and what it answers.
  public enum Kind: String, OpenEnum {
    /// Read the user's answer to the question that has been written.
    case line
    /// Return the value of the named environment variable.
    case variable
    /// Return the text of the named file.
    case file
    /// Upload a tar archive that has the named files and folders as `0`, `1` and so on. Return their paths.
    case upload
    /// Afterwards, log in to the named host, with `script` for an interactive shell.
    case shell
    /// Forward `ports` of the named host, and return the local ones with commas between them. Or return nothing, and
    /// afterwards forward `port` under its own number.
    case tunnel
    /// Afterwards, download the results of the named id. The second name is `jobs` or `rentals`.
    case download
    case unknown
  }

  /// `line`: answer with a line from the user. `variable`, `file`: answer with the named variable's value or file's
  /// text. `upload`: upload a tar archive with the named files and folders as `0`, `1` and so on, and answer with their
  /// absolute paths, separated by NUL. `shell`, `tunnel`, `download`: after the command, log in to the named host,
  /// forward its `port`, or download the named job's results. For `tunnel`, a client can instead forward all `ports` at
  /// once, and answer with its local ones, separated by commas.
  public var kind: Kind
  /// What the request is about.
  public var names: [String]
  /// The remote command for a shell that outlives its connection.
  public var script: String?
  /// All ports of a tunnel.
  public var ports: [Int]?
  /// The limits to check before an upload.
  public var room: UploadRoom?

  public init(_ kind: Kind, _ names: [String] = []) {
    self.kind = kind
    self.names = names
  }
}

extension API {
  /// Starts a command.
  public static let startCommand = APIRoute<RemoteCommandRequest, RemoteCommandDocument>(
    .post, "commands", access: .token, repetition: .atMostOnce, need: .nothing)
  /// Waits for a command's next step.
  public static let followCommand = APIRoute<RemoteStepRequest, RemoteStepDocument>(
    .post, "commands/:id", access: .token, need: .nothing)
  /// Ends a command, as Ctrl-C would. What it has bought stays.
  public static let interruptCommand = APIRoute<NoBody, RemoteCommandDocument>(
    .delete, "commands/:id", access: .token, need: .nothing)
  /// Takes a piece of the archive that a command has asked for.
  public static let uploadToCommand = APIRoute<RawContent, RemoteCommandDocument>(
    .put, "commands/:id/upload", access: .token, need: .nothing)
}
