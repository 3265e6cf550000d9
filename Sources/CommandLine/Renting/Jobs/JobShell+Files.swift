import CommandSupport
import Files
import Foundation
import Jobs
import Market
import NodeFiles
import Programs
import Workspaces

/// Sending a job's files to its machine and fetching its outputs, with `rsync`.
extension JobShell {
  /// What the names of the folders with the outputs of ranks from 1 on begin with.
  private static let rankFolder = "rank-"
  /// How many files one command removes.
  private static let filesPerRemoval = 100
  /// rsync's statuses for files that cannot be read or written, as opposed to a connection that fails.
  private static let fileErrorStatuses: [Int32?] = [3, 11, 23]
  /// Its status when it cannot write its progress. The node's disk may be full while that of the results is not.
  private static let diagnosticsStatus: Int32 = 13

  /// The folder for this machine's outputs.
  private var results: String { rank == 0 ? job.results : "\(job.results)/\(Self.rankFolder)\(rank)" }
  private var buckets: [Bucket] { job.task.buckets ?? [] }

  // MARK: Sending

  /// Sends the files, what was fetched from earlier machines, and the task's scripts.
  ///
  /// - Parameter peers: all machines of a group, by rank; empty for a single machine.
  func sendFiles(isFirstTime: Bool, peers: [MachineGroup.Peer]) async throws {
    // A job that an earlier version has launched has no copies yet.
    do { try folder.captureFiles(of: job.task) } catch {
      throw CommandFailure.rentersFault("cannot upload the files: \(error)")
    }
    let home = try await home()
    let inheritance = machine.hasRun ? nil : machine.inheritance
    try await run(scripts.prepare(after: inheritance))
    if job.replica?.sleeps == true { try await run(scripts.forgetEarlierJobs()) }
    if let earlier = inheritance?.job {
      try await removeUploads(of: JobFolder(earlier, in: folder.directory), home: home)
    }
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
    try await sendScripts(peers: peers)
  }

  /// Removes the files that an earlier job has sent and that have been deleted since.
  private func removeUploads(of earlier: JobFolder, home: String) async throws {
    let deleted = try earlier.uploads().subtracting(folder.uploads())
    let paths = deleted.map { JobTask.Mount(source: "", target: $0).path(home: home).shellWord }
    for start in stride(from: 0, to: paths.count, by: Self.filesPerRemoval) {
      try await run("/bin/rm -f -- \(paths[start...].prefix(Self.filesPerRemoval).joined(separator: " ")); true")
    }
  }

  private func send(_ mount: JobTask.Mount, to target: String) async throws {
    let snapshot = folder.snapshot(of: mount)
    guard LocalFiles.status(snapshot)?.isFolder == true else { return try await send([snapshot], to: target) }
    // A folder that exists, such as /tmp, keeps its mode.
    let modes = ["--no-perms", "--executability", "--chmod=D755"]
    try await send(["--recursive", "--sparse"] + modes + [snapshot + "/"], to: target + "/")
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
    try job.createResultsFolder()
    let target = places.workdir + "/"
    if isFirstTime || rank > 0 {
      let others = isInGroup ? ["--exclude=/\(Self.rankFolder)[0-9]*/"] : []
      try await send(
        ["--recursive", isFirstTime ? "--ignore-times" : "--update"] + others + [job.results + "/"], to: target)
    }
    guard rank > 0, isFirstTime, LocalFiles.status(results) != nil else { return }
    try await send(["--recursive", "--update", results + "/"], to: target)
  }

  private func sendScripts(peers: [MachineGroup.Peer]) async throws {
    var script = TaskScript(
      job.task, places: places, group: try group(of: peers), idleMs: resources.idleMs, stopsAtNotice: job.stopsAtNotice,
      variables: try variables(addresses: isInGroup ? peers.map(\.address) : ["127.0.0.1"]))
    script.noticeMs = job.machines.last?.leases.last?.interruptionNoticeMs
    try Folder.create(folder.file("private/sent/bin/first"))
    for (name, text) in script.files { try WholeFile.replace(folder.file("private/sent/" + name), with: text) }
    try await send(["--recursive", "--chmod=F700", folder.file("private/sent/")], to: places.control + "/")

    guard buckets.contains(where: { $0.route == .direct }), let rclone = Program.find("rclone"),
      try await run("command -v rclone; true").isEmpty
    else { return }
    try await send(["--copy-links", rclone], to: places.control + "/bin/rclone")
  }

  private func group(of peers: [MachineGroup.Peer]) throws -> MachineGroup? {
    guard isInGroup else { return nil }
    let path = folder.file("private/group-key")
    if LocalFiles.status(path + ".pub") == nil {
      unlink(path)
      try Program.run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "job-\(job.id)", "-f", path])
    }
    func text(of file: String) throws -> String {
      String(decoding: try WholeFile.read(file), as: UTF8.self).trimmingCharacters(in: .newlines)
    }
    return try MachineGroup(peers: peers, rank: rank, privateKey: text(of: path), publicKey: text(of: path + ".pub"))
  }

  private func variables(addresses: [String]) throws -> [[String]] {
    let shared = [
      "NUM_GPUS_PER_NODE": "\(resources.gpus)", "NODE_RANK": "\(rank)", "NODE_IPS": addresses.joined(separator: "\n"),
    ]
    var own = shared.merging(["TASK_ID": job.id, "NUM_NODES": "\(addresses.count)"]) { $1 }
    for (name, value) in shared { own["SETUP_" + name] = value }
    own["CLUSTER_INFO"] = #"{"cluster_name": "job-\#(job.id)", "cloud": "p2pnode", "region": null, "zone": null}"#
    // SkyPilot's tasks do not run as root, so they do not tell Open MPI to allow that.
    let usual = ["PYTHONUNBUFFERED", "OMPI_ALLOW_RUN_AS_ROOT", "OMPI_ALLOW_RUN_AS_ROOT_CONFIRM"].map { [$0, "1"] }
    return try own.map { ["SKYPILOT_" + $0, $1] } + usual + folder.secrets().variables
  }

  private func send(_ arguments: [String], to target: String) async throws {
    do {
      try await rsync(
        ["--links", "--perms", "--partial", "--mkpath"] + arguments + ["\(host):\(target)"], showsProgress: true)
    } catch {
      if error.errorOutput.contains("No space left") {
        throw CommandFailure.rentersFault(
          "the files do not fit on the machine's disk. Upload less, or ask for more with --disk")
      }
      guard Self.fileErrorStatuses.contains(error.status) else { throw CommandFailure(error.firstMessage) }
      throw CommandFailure.rentersFault("cannot upload the files: \(error.firstMessage)")
    }
  }

  // MARK: Fetching

  /// Brings the outputs here, and what the task has written to its buckets.
  func fetch(showsProgress: Bool) async throws {
    try job.createResultsFolder()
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
    let endpoints = ["\(host):\(source)/", target + "/"]
    var arguments = ["--recursive", "--delay-updates", "--delete-delay", "--chmod=D755,F644"] + options
    guard let room = try job.room(in: folder.directory) else {
      do { return try await rsync(arguments + endpoints, showsProgress: showsProgress) } catch {
        throw CommandFailure(error.firstMessage)
      }
    }

    let plan = try await planFetch(arguments + endpoints, into: target, room: room)
    // The last fetch is the one that shows progress. Before it, a file that outgrows the plan is left for the next.
    let maximumBytes = plan.maximumFileBytes ?? (showsProgress ? nil : plan.largestGrownFileBytes)
    if let maximumBytes { arguments.append("--max-size=\(maximumBytes)") }
    // rsync's temporary files would pass for outputs after it has been killed.
    let incoming = URL(fileURLWithPath: job.results).deletingLastPathComponent().path + "/.incoming-\(job.id)"
    do { try Folder.create(incoming) } catch { throw CommandFailure("\(error)") }
    defer { try? Program.remove(incoming) }
    // The files may have grown since the plan.
    let lackOfRoom: @Sendable () -> String? = { [job, folder] in
      guard let present = try? job.room(in: folder.directory),
        present.freeBytes + plan.overlapBytes < min(0, room.freeBytes)
      else { return nil }
      return "the outputs have grown too large. \(room.advice)"
    }
    do {
      try await rsync(
        arguments + ["--temp-dir", incoming] + endpoints, showsProgress: showsProgress, unless: lackOfRoom)
    } catch {
      // What has not been put in place would count against the limit.
      _ = try? Program.run(
        "find", [target, "-name", ResultFolder.unfinishedFolder, "-prune", "-exec", "rm", "-rf", "{}", "+"])
      throw CommandFailure(error.firstMessage)
    }
    if let shortage = plan.shortage { throw CommandFailure.rentersFault(shortage) }
  }

  private func planFetch(_ arguments: [String], into target: String, room: TeamRoom) async throws -> FetchPlan {
    let listing: [UInt8]
    do {
      listing = try await BackgroundProgram.run(["rsync"] + commonOptions + FetchPlan.rsyncOptions + arguments)
    } catch {
      guard error.status == JobFolder.vanishedStatus else { throw CommandFailure(error.firstMessage) }
      listing = []
    }
    return FetchPlan(dryRun: String(decoding: listing, as: UTF8.self), room: room) { name in
      let status = name.split(separator: "/").contains("..") ? nil : LocalFiles.status("\(target)/\(name)")
      return status?.isFolder == false ? status?.bytes ?? 0 : 0
    }
  }

  private var commonOptions: [String] {
    [
      "--times", "--modify-window=-1", "--protect-args", "--timeout=120", "--no-inc-recursive", "--rsh",
      SSHHosts.command(readingOnly: folder.file("ssh_config")), "--rsync-path", TaskPlaces.rsync,
    ]
  }

  private func rsync(_ arguments: [String], showsProgress: Bool, unless problem: (@Sendable () -> String?)? = nil)
    async throws(Program.Failure)
  {
    defer { if showsProgress { unlink(folder.file("progress")) } }
    let options = commonOptions + ["--info=progress2", "--outbuf=N"]
    let progress = showsProgress ? folder.file("progress") : "/dev/null"
    do {
      let command = ["sh", "-c", #"exec rsync "$@" > "$0""#, progress] + options + arguments
      _ = try await BackgroundProgram.run(command, unless: problem)
    } catch  where showsProgress && error.status == Self.diagnosticsStatus {
      try await rsync(arguments, showsProgress: false, unless: problem)
    } catch {
      guard error.status == JobFolder.vanishedStatus else { throw error }
    }
  }
}
