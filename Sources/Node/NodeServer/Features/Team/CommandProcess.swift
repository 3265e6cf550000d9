import Foundation
import NodeAPI
import NodeFiles
import Programs

/// This program as a child process that runs one remote command. Nothing here waits for it.
///
/// The child blocks when its output is not read, so a client that has gone costs no memory.
struct CommandProcess {
  /// The only variables of the node that a command gets.
  private static let inheritedVariables: Set<String> = [
    "HOME", "LC_ALL", "LD_LIBRARY_PATH", "PATH", "P2PNODE_CATALOGUE_SIZE", "P2PNODE_SOFTWARE", "TMPDIR",
  ]
  /// More than a socket holds.
  private static let stepBytes: Int = 1 << 20
  /// `launch` exits with its task's status, so the status alone could be taken for the end of the job.
  private static let interruptionNotice: String =
    "error: the node has ended this command, as it does when it stops or needs the room. Your leases and jobs "
    + "continue. To return to a job: p2pnode job ID logs --follow, and then p2pnode job ID results\n"
  private static let interruptedStatus: Int32 = 255

  private let process: pid_t
  private let output: FileHandle
  private let errors: FileHandle
  private let requests: FileHandle
  private var unfinishedRequest: Data = Data()
  private var status: Int32?
  private var wasInterrupted: Bool = false

  init(_ session: RemoteSession, secret: Substring, in directory: DataDirectory) throws {
    var environment = Program.standardEnvironment.filter { Self.inheritedVariables.contains($0.key) }
    environment["P2PNODE_DATA"] = URL(fileURLWithPath: directory.path).path
    environment["P2PNODE_TOKEN"] = String(secret)
    environment[RemoteSession.variable] = try NodeJSON.text(session)
    environment["TZ"] = Self.timeZone(offsetMinutes: session.request.utcOffsetMinutes ?? 0)

    let nothing = try FileHandle(forReadingFrom: URL(fileURLWithPath: "/dev/null"))
    let pairs = try (0..<3).map { _ in try Self.socketPair() }
    let streams = [nothing] + pairs.map(\.child)
    defer { withExtendedLifetime(streams) {} }
    // The words travel in the session, because other users can read a process's arguments.
    let started = Program.spawn(Program.ownPath, [], streams: streams.map(\.fileDescriptor), environment: environment)
    process = try started.get()
    output = pairs[0].own
    errors = pairs[1].own
    requests = pairs[2].own
  }

  /// POSIX counts towards the west.
  private static func timeZone(offsetMinutes: Int) -> String {
    "LOCAL\(offsetMinutes > 0 ? "-" : "+")\(offsetMinutes.magnitude / 60):\(offsetMinutes.magnitude % 60)"
  }

  private static func socketPair() throws -> (own: FileHandle, child: FileHandle) {
    var ends: [Int32] = [0, 0]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw POSIXError(POSIXErrorCode(rawValue: errno) ?? .EIO)
    }
    let handles = ends.map { FileHandle(fileDescriptor: $0, closeOnDealloc: true) }
    return (handles[0], handles[1])
  }

  /// What the command has done since the last call.
  mutating func read() throws -> RemoteStepDocument {
    // In this order, a step has all the text that came before its status or its request.
    var step = RemoteStepDocument()
    if hasExited { end() }
    step.status = wasInterrupted ? Self.interruptedStatus : status
    unfinishedRequest += Self.available(in: requests)
    if unfinishedRequest.last == UInt8(ascii: "\n") {
      step.request = try NodeJSON.decode(ClientRequest.self, from: exchange(&unfinishedRequest, with: Data()))
    }
    step.errors = Self.available(in: errors)
    if wasInterrupted { step.errors += Self.interruptionNotice.utf8 }
    step.output = Self.available(in: output)
    return step
  }

  /// A command that has ended needs no answer, and its status tells why.
  func answer(_ text: String?) throws {
    let line = Array(try NodeJSON.encode(RemoteSession.Answer(text: text))) + [UInt8(ascii: "\n")]
    send(requests.fileDescriptor, line, line.count, Int32(MSG_NOSIGNAL))
  }

  /// Kills the command and the programs that it runs. A job's runner is in a session of its own, and continues.
  mutating func end() {
    guard status == nil else { return }
    wasInterrupted = !hasExited
    kill(-process, SIGKILL)
    switch ProcessExit.reap(process) {
    case .status(let number): status = number
    case .signal(let signal): status = 128 + signal
    case nil: status = 1
    }
  }

  private var hasExited: Bool {
    var information = siginfo_t()
    waitid(P_PID, id_t(process), &information, WEXITED | WNOHANG | WNOWAIT)
    return information.si_signo != 0
  }

  private static func available(in socket: FileHandle) -> Data {
    var all = Data()
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    while all.count < stepBytes {
      let count = recv(socket.fileDescriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT))
      guard count > 0 else { break }
      all.append(buffer, count: count)
    }
    return all
  }
}
