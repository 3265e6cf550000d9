import CommandSupport
import Foundation
import Jobs
import Keeping
import NodeFiles
import Programs
import Workspaces

/// Bringing a job's results home.
extension JobShell {
  /// What the names of the folders with the outputs of ranks from 1 on begin with.
  private static let rankFolder: String = "rank-"
  static let otherRanks: String = "/\(rankFolder)[0-9]*/"
  /// Results lie inside the user's project, where a hidden file such as `.envrc` could make its tools run something.
  private static let neverResults: [String] = [".*", "__pycache__/", "site-packages/", "node_modules/", "venv/"]

  /// The folder for this machine's outputs.
  var results: String { results(ofRank: rank) }
  var buckets: [Bucket] { job.task.buckets ?? [] }
  var progressFile: String { folder.file("progress") }

  /// Match the outputs, and the folders that lead to them.
  var outputPatterns: [String] {
    job.task.outputs.flatMap { path in
      path.indices.filter { path[$0] == "/" }.map { "/\(path[...$0])" } + ["/\(path)", "/\(path)/**"]
    }
  }

  private var staging: String {
    URL(fileURLWithPath: job.results).deletingLastPathComponent().path + "/.incoming-\(job.id)"
  }

  private func results(ofRank rank: Int) -> String {
    rank == 0 ? job.results : "\(job.results)/\(Self.rankFolder)\(rank)"
  }

  func transfer(showsProgress: Bool) -> Transfer {
    Transfer(
      shell: RemoteFolder.shell(configuredIn: folder.file("ssh_config")), host: host, rsync: TaskPlaces.rsync,
      log: showsProgress ? progressFile : nil)
  }

  /// Brings the outputs here, and what the task has written to its buckets.
  func fetch(showsProgress: Bool) async throws {
    defer { if rank > 0 { rmdir(results) } }
    var outputs = try requestForResults()
    outputs.included = outputPatterns
    try await fetchAll(outputs, showsProgress: showsProgress)

    for bucket in buckets where bucket.route == .localFolder { try await save(bucket, showsProgress: showsProgress) }
    for bucket in buckets where bucket.isWritable && bucket.route == .throughRenter {
      var request = Transfer.Request(from: places.folder(of: bucket), to: job.outboxes(of: bucket)[rank])
      request.options = ["--compare-dest", bucket.localCopy, "--prune-empty-dirs"]
      try await fetchAll(request, showsProgress: showsProgress)
    }
  }

  /// Brings here what else `run` has written in its working directory, within the allowance that all ranks share.
  ///
  /// - Returns: what did not fit, for people.
  func fetchNewFiles(isLast: Bool) async throws -> String? {
    let start = try await run(scripts.runStart(format: FetchListing.FileTime.dateFormat))
    guard let line = start.split(separator: UInt8(ascii: "\n")).last, line.first == UInt8(ascii: "@") else {
      return nil
    }
    defer { if rank > 0 { rmdir(results) } }
    var request = try requestForResults()
    request.options.append("--prune-empty-dirs")
    request.changedSince = FetchListing.FileTime(line)
    request.excluded = Self.neverResults + job.task.outputs.map { "/" + $0 } + (isInGroup ? [Self.otherRanks] : [])

    let named = machine.members.indices.flatMap { rank in job.task.outputs.map { "\(results(ofRank: rank))/\($0)" } }
    let usedBytes: @Sendable () -> Int64 = {
      Program.usedBytes(in: job.results, staging) - Program.usedBytes(in: named)
    }
    let presentBytes = usedBytes()
    let allowanceBytes = FetchRoom.allowanceBytes(
      isLast: isLast, isRelayed: member.leases.last?.path?.kind == .relayed,
      freeBytes: Transfer.freeBytes(at: job.results), usedBytes: presentBytes)
    let teamBytes = job.room(in: folder.directory).map { $0.freeBytes + presentBytes }
    request.limit = Transfer.Limit(bytes: min(allowanceBytes, teamBytes ?? .max), usedBytes: usedBytes)
    return try await update(request, showsProgress: isLast).remainderText
  }

  /// Only the renter can make room for files that it has named.
  func requireAll(of plan: FetchPlan, room: TeamRoom?) throws(CommandFailure) {
    guard let remainder = plan.remainderText else { return }
    throw .rentersFault("there is no room for \(remainder). \(room?.advice ?? "Free some space on this computer")")
  }

  private func requestForResults() throws -> Transfer.Request {
    try job.createResultsFolder()
    var request = Transfer.Request(from: places.workdir, to: results)
    // Of the other ranks, only what differs from rank 0 is kept.
    if rank > 0 { request.options = ["--compare-dest", job.results, "--prune-empty-dirs"] }
    return request
  }

  private func fetchAll(_ request: Transfer.Request, showsProgress: Bool) async throws {
    var request = request
    let room = job.room(in: folder.directory)
    request.limit = room.map { room in
      Transfer.Limit(bytes: room.limitBytes) { job.room(in: folder.directory)?.usedBytes ?? 0 }
    }
    try requireAll(of: await update(request, showsProgress: showsProgress), room: room)
  }

  private func update(_ request: Transfer.Request, showsProgress: Bool) async throws(CommandFailure) -> FetchPlan {
    defer { if showsProgress { unlink(progressFile) } }
    do { return try await transfer(showsProgress: showsProgress).update(request, staging: staging) } catch {
      throw error == .noRoom ? .rentersFault(error.description) : CommandFailure(error.description)
    }
  }
}
