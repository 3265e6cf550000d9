import Files
import Foundation
import Keeping
import Programs
import SystemPackage

/// Copies files between this computer and a machine that may be hostile, with rsync.
///
/// A fetch first lists what has changed, and takes what its ``FetchPlan`` chooses. Those sizes are the machine's word, so
/// it also measures what arrives.
package struct Transfer: Sendable {
  /// What to fetch.
  package struct Request: Sendable {
    /// The folder on the machine.
    let source: String
    /// The folder on this computer that has its earlier state.
    let copy: String
    package var options: [String] = []
    /// rsync's patterns for what is left out.
    package var excluded: [String] = []
    /// Patterns for all that is taken; nil for everything.
    package var included: [String]?
    /// Files that were last changed before this are left out.
    package var changedSince: FetchListing.FileTime?
    package var limit: Limit?

    package init(from source: String, to copy: String) {
      self.source = source
      self.copy = copy
    }
  }

  /// The most that a copy may take.
  package struct Limit: Sendable {
    let bytes: Int64
    /// Measures all that counts against it, including unfinished files.
    let usedBytes: @Sendable () -> Int64

    package init(bytes: Int64, usedBytes: @escaping @Sendable () -> Int64) {
      self.bytes = bytes
      self.usedBytes = usedBytes
    }
  }

  /// rsync keeps files in folders of this name until all have arrived.
  package static let unfinishedFolder: String = ".~tmp~"
  /// rsync's exit status when a file has vanished during the copy, as temporary ones do.
  private static let vanishedStatus: Int32 = 24
  /// Its status when it cannot write its progress. The node's disk may be full while that of the copy is not.
  private static let diagnosticsStatus: Int32 = 13

  private let host: String
  private let commonOptions: [String]
  private let log: String?

  /// - Parameters:
  ///   - shell: the command that logs in, as rsync's `--rsh` takes it.
  ///   - rsync: the command that runs rsync there.
  ///   - log: the file that gets rsync's progress.
  package init(shell: String, host: String, rsync: String, log: String?) {
    self.host = host
    self.log = log
    commonOptions = [
      "--times", "--modify-window=-1", "--protect-args", "--timeout=120", "--no-inc-recursive", "--no-human-readable",
      "--rsh", shell, "--rsync-path", rsync,
    ]
  }

  /// - Parameters:
  ///   - arguments: rsync's options, and then the source.
  ///   - withheld: the paths within the source that are not sent.
  package func send(_ arguments: [String], to path: String, without withheld: [String] = [])
    async throws(Program.Failure)
  {
    let options = ["--links", "--perms", "--partial", "--mkpath", "--exclude-from=-"]
    let rules = withheld.map { "- " + FetchListing.pattern(for: $0) }
    try await run(options + arguments + ["\(host):\(path)"], rules: rules, log: log)
  }

  /// Brings a copy up to date in place. Only plain files and folders are taken, and they replace the former ones only when
  /// all have arrived.
  ///
  /// - Parameter staging: a folder on the same file system for rsync's temporary files, which would pass for results.
  package func update(_ request: Request, staging: String) async throws(TransferError) -> FetchPlan {
    var request = request
    request.options += ["--chmod=D755,F644"]
    do { try Folder.create(request.copy) } catch { throw .failed("\(error)") }
    let fetch = try await plan(request) { path in
      let name = path.split(separator: "/").last ?? ""
      return [path, "\(path.dropLast(name.count))\(Self.unfinishedFolder)/\(name)"].map { "\(request.copy)/\($0)" }
    }
    guard fetch.hasWork else { return fetch.plan }
    do { try Folder.create(staging) } catch { throw .failed("\(error)") }
    defer { try? Program.remove(staging) }

    func removeUnfinished() {
      let search = [request.copy, "-name", Self.unfinishedFolder, "-prune"]
      _ = try? Program.run("find", search + ["-exec", "rm", "-rf", "{}", "+"])
    }
    // A file that outgrows the plan is left for the next one.
    let options = [
      "--delay-updates", "--delete-delay", "--temp-dir", staging, "--max-size=\(fetch.plan.largestFileBytes)",
    ]
    do { try await receive(fetch, into: request.copy, options: options) } catch {
      if error == .exceededLimit { removeUnfinished() }
      throw error
    }
    removeUnfinished()
    return fetch.plan
  }

  // MARK: The two steps of a fetch

  struct PlannedFetch {
    let request: Request
    let plan: FetchPlan
    fileprivate let rules: [String]
    fileprivate let hasWork: Bool
    fileprivate let usedBytes: Int64
  }

  /// - Parameter versions: the files on this computer that a listed path replaces.
  func plan(_ request: Request, options: [String] = [], versions: (String) -> [String])
    async throws(TransferError) -> PlannedFetch
  {
    let arguments = FetchListing.rsyncOptions + ["--delete"] + options + arguments(for: request, into: request.copy)
    let output: [UInt8]
    do {
      // The listing is good although files have vanished.
      let rsync = #"TZ=UTC setpriv --pdeathsig KILL rsync "$@""#
      let script = "\(rsync) || { status=$?; [ $status = \(Self.vanishedStatus) ] || exit $status; }"
      output = try await BackgroundProgram.run(["sh", "-c", script, "sh"] + commonOptions + arguments)
    } catch {
      throw TransferError(error)
    }
    var listing = FetchListing(dryRun: output) { path in
      // Without a limit only the disk counts, on which both versions have to fit.
      guard request.limit != nil, !path.utf8.split(separator: UInt8(ascii: "/")).contains(where: Self.leadsUp) else {
        return 0
      }
      return versions(path).reduce(0) { $0 + Self.usedBytes(ofFile: $1) }
    }
    let skipping = request.changedSince.map { listing.removeChanges(before: $0) } ?? []
    let usedBytes = request.limit?.usedBytes() ?? 0
    let freeBytes = Self.freeBytes(at: request.copy)
    let plan = FetchPlan(
      listing, room: FetchRoom(freeBytes: freeBytes, limitBytes: request.limit?.bytes, usedBytes: usedBytes))
    return PlannedFetch(
      request: request, plan: plan, rules: skipping + plan.rules, hasWork: plan.bytes > 0 || listing.hasDeletions,
      usedBytes: usedBytes)
  }

  /// What has arrived stays if it fails.
  ///
  /// - Parameter options: rules among them come before the request's.
  func receive(_ fetch: PlannedFetch, into folder: String, options: [String]) async throws(TransferError) {
    let request = fetch.request
    let freeBefore = Self.freeBytes(at: request.copy)
    let ceilingBytes = fetch.plan.ceilingBytes
    let allowedBytes = ceilingBytes - fetch.usedBytes
    let isOverLimit: @Sendable () -> Bool = { request.limit.map { $0.usedBytes() > ceilingBytes } ?? false }
    do {
      try await run(options + arguments(for: request, into: folder), rules: fetch.rules, log: log) {
        let freeBytes = Self.freeBytes(at: request.copy)
        guard freeBytes >= FetchRoom.leastFreeBytes else { return TransferError.noRoom.description }
        // Other programs use up space too, but measuring the copy is slow.
        return freeBefore - freeBytes > allowedBytes && isOverLimit() ? TransferError.exceededLimit.description : nil
      }
    } catch {
      throw TransferError(error)
    }
    if isOverLimit() { throw .exceededLimit }
  }

  /// The plan's rules come from standard input.
  private func arguments(for request: Request, into folder: String) -> [String] {
    let selection = request.included.map { $0.map { "--include=\($0)" } + ["--exclude=*"] } ?? []
    return ["--recursive"] + request.options + request.excluded.map { "--exclude=\($0)" } + ["--exclude-from=-"]
      + selection + ["\(host):\(request.source)/", folder + "/"]
  }

  private func run(
    _ arguments: [String], rules: [String] = [], log: String?, unless problem: (@Sendable () -> String?)? = nil
  ) async throws(Program.Failure) {
    let words = ["sh", "-c", #"exec rsync "$@" > "$0""#, log ?? "/dev/null", "--info=progress2", "--outbuf=N"]
    do {
      let input = Array(rules.joined(separator: "\n").utf8)
      _ = try await BackgroundProgram.run(words + commonOptions + arguments, input: input, unless: problem)
    } catch  where log != nil && error.status == Self.diagnosticsStatus {
      try await run(arguments, rules: rules, log: nil, unless: problem)
    } catch {
      guard error.status == Self.vanishedStatus else { throw error }
    }
  }

  // MARK: This computer's disk

  /// A disk that has hardly any inodes left counts as full.
  package static func freeBytes(at path: String) -> Int64 {
    var status = statvfs()
    guard statvfs(path, &status) == 0, status.f_favail >= status.f_files / 100 else { return 0 }
    return Int64(status.f_bavail) * Int64(status.f_frsize)
  }

  private static func leadsUp(_ name: Substring.UTF8View) -> Bool { name.elementsEqual("..".utf8) }

  private static func usedBytes(ofFile path: String) -> Int64 {
    Stat(ofEntry: path).map { $0.type == .regular ? $0.sizeAllocated : 0 } ?? 0
  }
}
