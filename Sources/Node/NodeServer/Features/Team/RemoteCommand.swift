import Files
import Foundation
import NIOCore
import NodeAPI
import NodeFiles
import ServiceLifecycle
import Synchronization
import SystemPackage

/// A command that runs for an API token, as numbered steps. A client that has lost its connection asks for the same
/// number again, so it misses no output and answers no question twice.
actor RemoteCommand {
  /// Proxies cut off requests that are silent for longer.
  private static let longestWait: Duration = .seconds(20)
  private static let readInterval: Duration = .milliseconds(25)
  /// How long a client may stay away, while the command runs and after its last step.
  private static let longestAbsence: (running: Duration, finished: Duration) = (.seconds(600), .seconds(120))

  let session: RemoteSession
  let secret: Substring
  private let folder: TeamFolder
  /// Nil after the last step.
  private var process: CommandProcess?
  private var stepCount: Int = 0
  private var latestStep: RemoteStepDocument = RemoteStepDocument()
  private var awaitsAnswer: Bool = false
  private var lastHeard: ContinuousClock.Instant = .now
  /// Open only while the command waits for it, so that nobody can change an archive that has been checked.
  private nonisolated let archive = Mutex<FileHandle?>(nil)

  init(_ session: RemoteSession, secret: Substring, in directory: DataDirectory) throws {
    self.session = session
    self.secret = secret
    folder = TeamFolder(session.token, in: directory)
    process = try CommandProcess(session, secret: secret, in: directory)
  }

  var isFinished: Bool { process == nil }

  var isAbandoned: Bool {
    lastHeard.duration(to: .now) > (isFinished ? Self.longestAbsence.finished : Self.longestAbsence.running)
  }

  /// For how long its client has been away; nil while it may be waiting for a step.
  var silence: Duration? {
    let elapsed = lastHeard.duration(to: .now)
    return elapsed > Self.longestWait + .seconds(10) ? elapsed : nil
  }

  func noteClient() { lastHeard = .now }

  func interrupt() { process?.end() }

  func step(for request: RemoteStepRequest) async throws -> RemoteStepDocument {
    noteClient()
    if request.number == stepCount, exchange(&awaitsAnswer, with: false) {
      archive.withLock { $0 = nil }
      try process?.answer(request.answer)
    }
    let deadline = ContinuousClock.now + Self.longestWait
    while request.number == stepCount, let step = try process?.read() {
      if step != RemoteStepDocument() || ContinuousClock.now > deadline || Task.isShuttingDownGracefully {
        try record(step)
      } else {
        try await Task.sleep(for: Self.readInterval)
      }
    }
    guard stepCount > 0, request.number == stepCount - 1 else {
      throw Problem.notNow("The step is not available", "the command has had \(stepCount) steps; only the last is kept")
    }
    return latestStep
  }

  private func record(_ step: RemoteStepDocument) throws {
    latestStep = step
    latestStep.errors = folder.hidingPath(in: step.errors)
    latestStep.output = folder.hidingPath(in: step.output)
    stepCount += 1
    awaitsAnswer = step.request != nil
    if step.status != nil { process = nil }
    guard step.request?.kind == .upload else { return }
    try Folder.create(session.folder)
    try WholeFile.replace(session.archive, with: [])
    let file = try FileHandle(forWritingTo: URL(fileURLWithPath: session.archive))
    archive.withLock { $0 = file }
  }

  // MARK: The upload

  /// Blocks while it measures the token's files.
  nonisolated func checkRoom(forBytes count: Int, at offset: Int) throws {
    let storedBytes = Int64(try archive.withLock { try $0?.seekToEnd() } ?? 0)
    var room = folder.room(limitBytes: session.diskLimitBytes)
    room.usedBytes -= storedBytes
    guard let obstacle = room.obstacle(toAdding: Int64(offset + count), of: "the upload") else { return }
    throw Problem.overLimit("\(obstacle). To send less, list folders in .skyignore")
  }

  /// Blocks until the bytes are written. Writing them again does no harm.
  nonisolated func write(_ bytes: ByteBuffer, at offset: Int) throws {
    try archive.withLock { file in
      guard let file, try offset <= file.seekToEnd() else {
        throw Problem.notNow("The upload is not expected", "the command does not wait for bytes at offset \(offset)")
      }
      try file.seek(toOffset: UInt64(offset))
      if let failure = bytes.withUnsafeReadableBytes({ WholeFile.write($0, to: file.fileDescriptor) }) {
        throw Problem.notNow("The upload was not stored", "the node's disk says: \(Errno(rawValue: failure))")
      }
    }
  }
}
