import CommandSupport
import Files
import Foundation
import Jobs
import Market
import NodeFiles
import Programs
import Workspaces

/// Sending a job's files to its machine.
extension JobShell {
  /// How many files one command removes.
  private static let filesPerRemoval = 100
  /// rsync's statuses for files that cannot be read or written, as opposed to a connection that fails.
  private static let fileErrorStatuses: [Int32?] = [3, 11, 23]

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
    if job.machines.count > 1 || machine.hasRun || job.isResumed {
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
    if isFirstTime || rank > 0 {
      let others = isInGroup ? ["--exclude=\(Self.otherRanks)"] : []
      try await sendOutputs(in: job.results, [isFirstTime ? "--ignore-times" : "--update"] + others)
    }
    guard rank > 0, isFirstTime, LocalFiles.status(results) != nil else { return }
    try await sendOutputs(in: results, ["--update"])
  }

  /// Files that the renter has not named wait until `setup` is done, whose `git clone` would fail in their presence.
  private func sendOutputs(in source: String, _ options: [String]) async throws {
    let common = ["--recursive"] + options
    guard job.task.fetchesNewFiles else {
      return try await send(common + [source + "/"], to: places.workdir + "/")
    }
    let named = outputPatterns.map { "--include=\($0)" } + ["--exclude=*"]
    try await send(common + named + [source + "/"], to: places.workdir + "/")
    let unnamed = job.task.outputs.map { "--exclude=/\($0)" }
    try await send(common + unnamed + [source + "/"], to: places.earlierFiles + "/")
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
    var own = shared.merging(["TASK_ID": job.id.text, "NUM_NODES": "\(addresses.count)"]) { $1 }
    for (name, value) in shared { own["SETUP_" + name] = value }
    own["CLUSTER_INFO"] = #"{"cluster_name": "job-\#(job.id)", "cloud": "p2pnode", "region": null, "zone": null}"#
    // SkyPilot's tasks do not run as root, so they do not tell Open MPI to allow that.
    let usual = ["PYTHONUNBUFFERED", "OMPI_ALLOW_RUN_AS_ROOT", "OMPI_ALLOW_RUN_AS_ROOT_CONFIRM"].map { [$0, "1"] }
    return try own.map { ["SKYPILOT_" + $0, $1] } + usual + folder.secrets().variables
  }

  private func send(_ arguments: [String], to target: String) async throws {
    defer { unlink(progressFile) }
    do {
      try await transfer(showsProgress: true).send(arguments, to: target)
    } catch {
      if error.errorOutput.contains("No space left") {
        throw CommandFailure.rentersFault(
          "the files do not fit on the machine's disk. Upload less, or ask for more with --disk")
      }
      guard Self.fileErrorStatuses.contains(error.status) else { throw CommandFailure(error.firstMessage) }
      throw CommandFailure.rentersFault("cannot upload the files: \(error.firstMessage)")
    }
  }
}
