import Files
import Foundation
import Jobs
import Programs
import Workspaces

/// Sending a job's files to its machine and fetching its outputs, with `rsync`.
extension JobShell {
  /// What the names of the folders with the outputs of ranks from 1 on begin with.
  private static let rankFolder = "rank-"
  /// rsync's exit status when a file has vanished during the copy, as temporary ones do.
  private static let vanishedStatus: Int32 = 24
  /// Its statuses for files that cannot be read or written, as opposed to a connection that fails.
  private static let fileErrorStatuses: [Int32?] = [3, 11, 23]

  /// The folder for this machine's outputs.
  private var results: String { rank == 0 ? job.results : "\(job.results)/\(Self.rankFolder)\(rank)" }
  private var buckets: [Bucket] { job.task.buckets ?? [] }

  // MARK: Sending

  /// Sends the files, what was fetched from earlier machines, and the task's scripts.
  ///
  /// - Parameter addresses: those of all machines, by rank.
  func sendFiles(isFirstTime: Bool, addresses: [String]) async throws {
    let home = try await home()
    try await run(scripts.prepare(stalePaths: machine.hasRun ? [] : machine.inheritance?.stalePaths ?? []))
    // `/workspace` and the home outlive a container, and by now have newer outputs than this machine.
    for mount in job.task.mounts
    where isFirstTime || mount.target.hasPrefix("/") && !mount.target.hasPrefix("/workspace") {
      try await send(mount, to: mount.path(home: home))
    }
    for bucket in buckets where isFirstTime && bucket.route != .direct { try await send(bucket) }
    if !buckets.isEmpty { try await run(scripts.link(buckets, home: home)) }
    if job.machines.count > 1 || machine.hasRun || job.isResumed == true {
      try await sendOutputs(isFirstTime: isFirstTime)
    }
    try await sendScripts(addresses: addresses)
  }

  private func send(_ mount: JobTask.Mount, to target: String) async throws {
    let files: LocalFiles
    do { files = try LocalFiles(mount.source, without: folder.directory.path) } catch {
      throw JobError.rentersFault("cannot upload the files: \(error)")
    }
    guard let names = files.names else { return try await send([mount.source], to: target) }
    try WholeFile.replace(folder.file("private/names"), with: names.map { $0 + "\0" }.joined())
    try await send(["--from0", "--files-from", folder.file("private/names"), mount.source + "/"], to: target + "/")
  }

  /// Sends the local copy of a bucket, and on top of it what the task has written on earlier machines.
  private func send(_ bucket: Bucket) async throws {
    guard bucket.route != .localFolder else { return try await restore(bucket) }
    let target = places.folder(of: bucket)
    guard !bucket.isFile else { return try await send([bucket.localCopy], to: target) }
    try await send(["--recursive", "--delete", bucket.localCopy + "/"], to: target + "/")
    for outbox in job.outboxes(of: bucket) where LocalFiles.status(outbox) != nil {
      try await send(["--recursive", "--update", outbox + "/"], to: target + "/")
    }
  }

  /// Usually rank 0 writes the checkpoint that all ranks read. So each machine gets the outputs of rank 0, and on top of
  /// them those of its own that are newer.
  private func sendOutputs(isFirstTime: Bool) async throws {
    let target = places.workdir + "/"
    if isFirstTime || rank > 0 {
      let others = isInGroup ? ["--exclude=/\(Self.rankFolder)[0-9]*/"] : []
      try await send(
        ["--recursive", isFirstTime ? "--ignore-times" : "--update"] + others + [job.results + "/"], to: target)
    }
    guard rank > 0, isFirstTime, LocalFiles.status(results) != nil else { return }
    try await send(["--recursive", "--update", results + "/"], to: target)
  }

  private func sendScripts(addresses: [String]) async throws {
    let script = TaskScript(
      job.task, places: places, idleMs: resources.idleMs, variables: try variables(addresses: addresses))
    try FileManager.default.createDirectory(atPath: folder.file("private/sent/bin"), withIntermediateDirectories: true)
    for (name, text) in script.files { try WholeFile.replace(folder.file("private/sent/" + name), with: text) }
    try await send(["--recursive", "--chmod=F700", folder.file("private/sent/")], to: places.control + "/")

    guard buckets.contains(where: { $0.route == .direct }), let rclone = Program.find("rclone"),
      try await run("command -v rclone; true").isEmpty
    else { return }
    try await send(["--copy-links", rclone], to: places.control + "/bin/rclone")
  }

  private func variables(addresses: [String]) throws -> [[String]] {
    let shared = [
      "NUM_GPUS_PER_NODE": "\(resources.gpus)", "NODE_RANK": "\(rank)", "NODE_IPS": addresses.joined(separator: "\n"),
    ]
    var own = shared.merging(["TASK_ID": job.id, "NUM_NODES": "\(addresses.count)"]) { $1 }
    for (name, value) in shared { own["SETUP_" + name] = value }
    return try own.map { ["SKYPILOT_" + $0, $1] } + [["PYTHONUNBUFFERED", "1"]] + folder.secrets().variables
  }

  private func send(_ arguments: [String], to target: String) async throws {
    do {
      try await rsync(
        ["--links", "--perms", "--partial", "--mkpath"] + arguments + ["\(host):\(target)"], showsProgress: true)
    } catch {
      if error.errorOutput.contains("No space left") {
        throw JobError.rentersFault(
          "the files do not fit on the machine's disk. Upload less, or ask for more with --disk")
      }
      guard Self.fileErrorStatuses.contains(error.status) else { throw JobError(error.firstMessage) }
      throw JobError.rentersFault("cannot upload the files: \(error.firstMessage)")
    }
  }

  // MARK: Fetching

  /// Brings the outputs here, and what the task has written to its buckets.
  func fetch(showsProgress: Bool) async throws {
    let rules = job.task.outputs.flatMap { path in
      path.indices.filter { path[$0] == "/" }.map { "/\(path[...$0])" } + ["/\(path)", "/\(path)/**"]
    }
    // Of the other ranks, only what differs from rank 0 is kept.
    let differences = rank == 0 ? [] : ["--compare-dest", job.results, "--prune-empty-dirs"]
    defer { if rank > 0 { rmdir(results) } }
    try await fetch(
      places.workdir, into: results, differences + rules.map { "--include=" + $0 } + ["--exclude=*"],
      showsProgress: showsProgress)

    for bucket in buckets where bucket.route == .localFolder { try await save(bucket, showsProgress: showsProgress) }
    for bucket in buckets where bucket.isWritable && bucket.route == .throughRenter {
      try await fetch(
        places.folder(of: bucket), into: job.outboxes(of: bucket)[rank],
        ["--mkpath", "--compare-dest", bucket.localCopy, "--prune-empty-dirs"], showsProgress: showsProgress)
    }
  }

  /// The provider may be hostile, so only plain files and folders are taken, and they replace the former ones only when
  /// all have arrived.
  private func fetch(_ source: String, into target: String, _ options: [String], showsProgress: Bool) async throws {
    do {
      try await rsync(
        ["--recursive", "--delay-updates", "--delete-delay", "--chmod=D755,F644"] + options
          + ["\(host):\(source)/", target + "/"], showsProgress: showsProgress)
    } catch {
      throw JobError(error.firstMessage)
    }
  }

  private func rsync(_ arguments: [String], showsProgress: Bool) async throws(Program.Failure) {
    defer { if showsProgress { unlink(folder.file("progress")) } }
    let options = [
      "--times", "--modify-window=-1", "--protect-args", "--timeout=120", "--info=progress2", "--no-inc-recursive",
      "--outbuf=N", "--rsh", SSHHosts.command(readingOnly: folder.file("ssh_config")), "--rsync-path", TaskPlaces.rsync,
    ]
    let progress = showsProgress ? folder.file("progress") : "/dev/null"
    do {
      _ = try await BackgroundProgram.run(["sh", "-c", #"exec rsync "$@" > "$0""#, progress] + options + arguments)
    } catch {
      guard error.status == Self.vanishedStatus else { throw error }
    }
  }
}
