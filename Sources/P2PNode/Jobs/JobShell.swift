import Foundation
import Jobs
import NodeAPI
import NodeServer
import Programs
import WorkerProtocol

/// What a job does on its machine, by `ssh` and `rsync`. The task runs there by itself and needs no connection.
struct JobShell: Sendable {
  /// The variable by which a container shows that it has the job's setup.
  private static let markVariable = "P2PNODE_JOB"
  /// The most bytes of the log at a time.
  static let logBytes = 256 << 10

  /// What the names of the folders with the outputs of ranks from 1 on begin with.
  private static let rankFolder = "rank-"
  /// Where the worker puts an rsync for images that have none, or an old one.
  private static let tools = "/run/p2pnode/tools/bin"

  let folder: JobFolder
  let job: Job
  let machine: Job.Machine
  let rank: Int
  let host: String

  var resources: JobTask.Resources { machine.resources }
  private var isInGroup: Bool { job.task.machineCount > 1 }
  /// Tells this start of a group from its earlier ones on the same machines.
  private var attempt: String { job.id + (machine.restarts.map { "-\($0)" } ?? "") }
  /// The value of the mark; nil if the provider's own container will do.
  private var mark: String? { resources.image == nil && !isInGroup ? nil : attempt }
  /// The folder for this machine's outputs.
  private var results: String { rank == 0 ? job.results : "\(job.results)/\(Self.rankFolder)\(rank)" }

  private var control: String { "/workspace/.job-\(attempt)" }
  /// In memory, so that it goes with the container.
  private var started: String { "/dev/shm/job-\(attempt)" }

  /// The setup that the job needs; nil if a lease's setup is that already.
  func setup(from present: LeaseSetupDocument) -> LeaseSetupDocument? {
    guard let mark else { return nil }
    let hasMark = !isInGroup || present.environment?[Self.markVariable] == mark
    guard present.image != resources.image || !hasMark else { return nil }
    var setup = present
    setup.image = resources.image
    setup.environment = [Self.markVariable: mark]
    // Each purchase is a group of its own, since a group fails as a whole.
    setup.group = isInGroup ? "job-\(job.id)-\(job.machines.count)" : nil
    return setup
  }

  /// The phase, and the log from an offset on. While there is nothing new the answer takes a few seconds.
  func look(logFrom offset: Int) async throws -> (TaskPhase, ArraySlice<UInt8>) {
    let script = """
      if [ ! -d \(started) ] && [ ! -s \(control)/status ]; then
        [ -w /workspace ] && [ "$\(Self.markVariable)" = '\(mark ?? "")' ] || exec echo early
        if [ -f /run/p2pnode/lease/notice ]; then echo notice; exec cat /run/p2pnode/lease/notice; fi
        (PATH=\(Self.tools):$PATH; command -v rsync > /dev/null) || exec echo no-rsync
        set -- $(df -Pk /workspace | tail -n 1); exec echo new "$2" $(ls -d /workspace/.job-\(job.id)* 2> /dev/null)
      fi
      cd \(control) || exec echo ended 1
      for turn in 1 2 3 4 5 6 7 8 9 10; do [ -s status ] || [ "$(wc -c < log)" -gt \(offset) ] || sleep 0.3; done
      if [ ! -s status ] && kill -0 "$(cat \(started)/pid)"; then echo running; else echo ended $(cat status) 137; fi
      tail -c +\(offset + 1) log | head -c \(Self.logBytes)
      """
    let output = try await ssh([host, script], within: .seconds(60))
    let line = output.prefix { $0 != 0x0A }
    let words = String(decoding: line, as: UTF8.self).split(separator: " ")
    let number = words.dropFirst().first.flatMap { Int64($0) }.map { max(0, min($0, 1 << 50)) }
    let phase: TaskPhase =
      switch (words.first, number) {
      case ("early", _): .early
      case ("notice", _): .noImage
      case ("no-rsync", _): .noRsync
      case ("new", let size?): .new(diskBytes: size * 1024, hasFiles: words.count > 2)
      case ("running", _): .running
      case ("ended", let status?): .ended(status: Int32(min(status, 255)))
      default: throw JobError("the machine's answer makes no sense")
      }
    return (phase, output.dropFirst(line.count + 1))
  }

  /// The address under which the other machines of the group reach this one.
  func address() async throws -> String {
    guard isInGroup else { return "127.0.0.1" }
    let address = try await variable("P2PNODE_ADDRESS")
    guard address.wholeMatch(of: /[0-9a-f.:]{3,45}/) != nil else { throw JobError("the machine has no address") }
    return address
  }

  /// Sends the files, what was fetched from earlier machines, and the task's scripts.
  ///
  /// - Parameter addresses: those of all machines, by rank.
  func sendFiles(isFirstTime: Bool, addresses: [String]) async throws {
    let home = try await home()
    // `/workspace` and the home outlive a container, and by now have newer outputs than this machine.
    for mount in job.task.mounts
    where isFirstTime || mount.target.hasPrefix("/") && !mount.target.hasPrefix("/workspace") {
      let target = mount.path(home: home)
      guard let names = try LocalFiles(mount.source, without: folder.directory.path).names else {
        try await send([mount.source], to: target)
        continue
      }
      try PrivateFile.write(names.map { $0 + "\0" }.joined(), to: folder.file("private/names"))
      try await send(
        ["--from0", "--files-from", folder.file("private/names"), mount.source + "/"], to: target + "/")
    }
    if job.machines.count > 1 || machine.hasRun { try await sendOutputs(isFirstTime: isFirstTime) }

    for (name, text) in ["setup": job.task.setup, "run": job.task.run, "main": try main(addresses: addresses)] {
      try PrivateFile.write(text + "\n", to: folder.file("private/sent/" + name))
    }
    try await send(["--recursive", folder.file("private/sent/")], to: control + "/")
  }

  /// Usually rank 0 writes the checkpoint that all ranks read. So each machine gets the outputs of rank 0, and on top of
  /// them those of its own that are newer.
  private func sendOutputs(isFirstTime: Bool) async throws {
    let target = JobTask.workdirPath + "/"
    if isFirstTime || rank > 0 {
      let others = isInGroup ? ["--exclude=/\(Self.rankFolder)[0-9]*/"] : []
      try await send(
        ["--recursive", isFirstTime ? "--ignore-times" : "--update"] + others + [job.results + "/"], to: target)
    }
    guard rank > 0, isFirstTime, LocalFiles.status(results) != nil else { return }
    try await send(["--recursive", "--update", results + "/"], to: target)
  }

  /// Starts the task, unless it runs.
  func start() async throws {
    let script = """
      trap '' HUP; cd \(control) && mkdir \(started) || exit
      sh main >> log 2>&1 < /dev/null &
      echo $! > \(started)/pid
      """
    _ = try await ssh([host, script], within: .seconds(60))
  }

  /// The image's scripts may write something first.
  private func variable(_ name: String) async throws -> String {
    let output = try await ssh([host, #"printf '\n%s' "$\#(name)""#], within: .seconds(60))
    let lines = String(decoding: output, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
    return String(lines.last ?? "")
  }

  /// The home of the machine's user: `/root`, or `/workspace` with an earlier worker.
  private func home() async throws -> String {
    let path = try await variable("HOME")
    guard path.hasPrefix("/") else { throw JobError("the machine's HOME is not an absolute path") }
    return path
  }

  private func main(addresses: [String]) throws -> String {
    let shared = [
      "NUM_GPUS_PER_NODE": "\(resources.gpus)", "NODE_RANK": "\(rank)", "NODE_IPS": addresses.joined(separator: "\n"),
    ]
    var own = shared.merging(["TASK_ID": job.id, "NUM_NODES": "\(addresses.count)"]) { $1 }
    for (name, value) in shared { own["SETUP_" + name] = value }
    let variables = try own.map { ["SKYPILOT_" + $0, $1] } + [["PYTHONUNBUFFERED", "1"]] + folder.secrets().variables
    return TaskScript(job.task, control: control, workdir: JobTask.workdirPath, variables: variables).text
  }

  /// Brings the outputs here. The provider may be hostile, so only plain files and folders are taken, and they replace the
  /// former ones only when all have come.
  func fetch(showsProgress: Bool) async throws {
    let rules = job.task.outputs.flatMap { path in
      path.indices.filter { path[$0] == "/" }.map { "/\(path[...$0])" } + ["/\(path)", "/\(path)/**"]
    }
    // Of the other ranks, only what differs from rank 0 is kept.
    let differences = rank == 0 ? [] : ["--compare-dest", job.results, "--prune-empty-dirs"]
    defer { if rank > 0 { rmdir(results) } }
    try await rsync(
      ["--recursive", "--delay-updates", "--delete-delay", "--chmod=D755,F644"] + differences
        + rules.map { "--include=" + $0 }
        + ["--exclude=*", "\(host):\(JobTask.workdirPath)/", results + "/"], showsProgress: showsProgress)
  }

  /// Forwards the ports for as long as the connection lasts.
  func forward() async throws {
    _ = try await ssh(
      ["-N", "-oExitOnForwardFailure=yes"] + resources.ports.map { "-L127.0.0.1:\($0):127.0.0.1:\($0)" } + [host])
  }

  private func send(_ arguments: [String], to target: String) async throws {
    try await rsync(
      ["--links", "--perms", "--partial", "--mkpath"] + arguments + ["\(host):\(target)"], showsProgress: true)
  }

  private func rsync(_ arguments: [String], showsProgress: Bool) async throws {
    defer { if showsProgress { unlink(folder.file("progress")) } }
    let options = [
      "--times", "--modify-window=-1", "--protect-args", "--timeout=120", "--info=progress2", "--no-inc-recursive",
      "--outbuf=N",
      "--rsh", "ssh -F \"\(folder.file("ssh_config"))\"", "--rsync-path", "PATH=\(Self.tools):$PATH rsync",
    ]
    _ = try await run(
      ["sh", "-c", #"exec rsync "$@" > "$0""#, showsProgress ? folder.file("progress") : "/dev/null"] + options
        + arguments, within: nil)
  }

  private func ssh(_ arguments: [String], within limit: Duration? = nil) async throws -> [UInt8] {
    try await run(["ssh", "-F", folder.file("ssh_config")] + arguments, within: limit)
  }

  /// Runs a program that ends with its task, and with the runner if that is killed.
  private func run(_ words: [String], within limit: Duration?) async throws -> [UInt8] {
    let cancellation = Program.Cancellation()
    return try await withTaskCancellationHandler {
      try await withCheckedThrowingContinuation { continuation in
        Thread.detachNewThread {
          do throws(Program.Failure) {
            continuation.resume(
              returning: try Program.output(
                of: "setpriv", ["--pdeathsig", "KILL"] + words, within: limit ?? .seconds(7 * 86_400),
                cancellation: cancellation))
          } catch { continuation.resume(throwing: JobError(error.reason)) }
        }
      }
    } onCancel: {
      cancellation.cancel()
    }
  }
}
