import Files
import Foundation
import Programs
import Synchronization
import SystemPackage
import WorkerProtocol

/// One download of an image. It runs for as long as it makes progress.
final class ImagePull: Sendable {
  static let noRoom = "the machine has no room for the image"
  private static let stallLimit = Duration.seconds(15 * 60)
  private static let timeLimit = Duration.seconds(48 * 3600)
  /// The pauses before further attempts, in seconds.
  private static let pauses: [Int32] = [5, 20, 60]
  /// Words of the engines' errors after which another attempt can succeed.
  static let passingFaults = [
    "toomanyrequests", "too many requests", "unexpected eof", "connection reset", "handshake timeout", "bad gateway",
    "service unavailable", "gateway timeout",
  ]

  private struct State {
    /// The largest size that each staged file has had. Engines remove a layer's file once it is unpacked.
    var fileBytes: [String: Int64] = [:]
    var freeBytes: Int64 = 0
    var lastActivity = ContinuousClock.now
    var lastArrival: ContinuousClock.Instant = .now
    var result: Result<Void, StorageError>?

    var receivedBytes: Int64 { fileBytes.values.reduce(0, +) }
  }

  let image: String
  let login: RegistryLogin?
  let cancellation = Program.Cancellation()
  private let start = ContinuousClock.now
  private let state = Mutex(State())

  init(_ image: String, login: RegistryLogin?) {
    self.image = image
    self.login = login
  }

  var progress: ImageDownload {
    let seconds = (ContinuousClock.now - start).components.seconds
    return ImageDownload(image: image, receivedBytes: state.withLock { $0.receivedBytes }, seconds: seconds)
  }

  /// From its start until the last bytes arrived, and so without the unpacking after that.
  var receivingTime: Duration { state.withLock { $0.lastArrival } - start }

  /// Nil while the download runs.
  var result: Result<Void, StorageError>? { state.withLock { $0.result } }

  func finish(_ result: Result<Void, StorageError>) { state.withLock { $0.result = result } }

  /// Downloads the image.
  ///
  /// - Parameters:
  ///   - staging: a folder for this download alone.
  ///   - retries: whether to try again after a broken connection or a registry's rate limit.
  ///   - makeRoom: removes an image that nobody needs, and says whether there was one.
  func run(with engine: any ContainerEngine, staging: String, retries: Bool, makeRoom: @escaping () -> Bool) throws {
    var pauses = retries ? Self.pauses[...] : []
    while true {
      do {
        return try attempt(with: engine, staging: staging, makeRoom: makeRoom)
      } catch let failure as Program.Failure {
        let reason = failure.reason.lowercased()
        guard Self.passingFaults.contains(where: reason.contains), let seconds = pauses.popFirst() else {
          throw StorageError(failure.reason)
        }
        for _ in 0..<seconds * 5 where !cancellation.isCancelled { poll(nil, 0, 200) }
      }
    }
  }

  private func attempt(with engine: any ContainerEngine, staging: String, makeRoom: @escaping () -> Bool) throws {
    try Folder.create(staging)
    // What cannot be removed now is removed at the worker's next start.
    defer { try? Program.remove(staging) }
    let command = try engine.pullCommand(for: image, login: login, staging: staging)
    state.withLock { $0.lastActivity = .now }
    // The download must not outlive the worker, whose successor clears the staging folder.
    let words = ["--pdeathsig", "KILL"] + command.words
    try Program.run("setpriv", words, within: Self.timeLimit, cancellation: cancellation) {
      let spaces = [staging, command.imageFolder].compactMap { try? DiskSpace(at: $0) }
      if spaces.contains(where: { $0.freeBytes < $0.floorBytes }), !makeRoom() { return Self.noRoom }
      let idleTime = self.measure(command.stagingFolders, freeBytes: spaces.last?.freeBytes ?? 0)
      return idleTime > Self.stallLimit ? "the download has made no progress for 15 minutes" : nil
    }
  }

  /// - Returns: the time since anything arrived or was unpacked.
  private func measure(_ folders: [String], freeBytes: Int64) -> Duration {
    var sizes: [String: Int64] = [:]
    for folder in folders {
      for name in (try? FileManager.default.subpathsOfDirectory(atPath: folder)) ?? [] {
        guard let status = Stat(ofEntry: "\(folder)/\(name)"), status.type == .regular else { continue }
        sizes["\(folder)/\(name)"] = status.size
      }
    }
    return state.withLock { state in
      let bytesBefore = state.receivedBytes
      state.fileBytes.merge(sizes, uniquingKeysWith: max)
      if state.receivedBytes > bytesBefore { state.lastArrival = .now }
      // Unpacking shows only in the free space. Small changes are other programs' logs.
      let hasUnpacked = abs(freeBytes - state.freeBytes) > 100_000_000
      if hasUnpacked { state.freeBytes = freeBytes }
      if hasUnpacked || state.receivedBytes > bytesBefore { state.lastActivity = .now }
      return ContinuousClock.now - state.lastActivity
    }
  }
}
