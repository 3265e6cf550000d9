import Foundation
import Jobs
import NodeAPI
import NodeServer
import Programs

/// What a job does on its machine, by `ssh` and `rsync`. The task runs there by itself and needs no connection.
struct JobShell: Sendable {
  /// What the machine says of the task.
  enum Phase: Equatable {
    /// The container does not have the task's image yet, or is only there for fetching.
    case early
    /// The image does not run there.
    case noImage
    /// Neither the image nor the provider has rsync, so no file can be sent.
    case noRsync
    /// The task has not started in this container.
    case new(diskBytes: Int64)
    case running
    case ended(status: Int32)
  }

  /// The variable by which a container shows that it has the job's setup.
  static let mark = "P2PNODE_JOB"
  /// The most bytes of the log at a time.
  static let logBytes = 256 << 10

  /// Where the worker puts an rsync for images that have none, or an old one.
  private static let tools = "/run/p2pnode/tools/bin"

  let folder: JobFolder
  let job: Job
  let resources: JobTask.Resources
  let host: String

  private var control: String { "/workspace/.job-\(job.id)" }
  /// In memory, so that it goes with the container.
  private var started: String { "/dev/shm/job-\(job.id)" }

  /// The phase, and the log from an offset on. While there is nothing new the answer takes a few seconds.
  func look(logFrom offset: Int) async throws -> (Phase, ArraySlice<UInt8>) {
    let script = """
      if [ ! -d \(started) ] && [ ! -s \(control)/status ]; then
        [ -w /workspace ] && [ "$\(Self.mark)" = '\(resources.image == nil ? "" : job.id)' ] || exec echo early
        if [ -f /run/p2pnode/lease/notice ]; then echo notice; exec cat /run/p2pnode/lease/notice; fi
        (PATH=\(Self.tools):$PATH; command -v rsync > /dev/null) || exec echo no-rsync
        set -- $(df -Pk /workspace | tail -n 1); exec echo new "$2"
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
    let phase: Phase =
      switch (words.first, number) {
      case ("early", _): .early
      case ("notice", _): .noImage
      case ("no-rsync", _): .noRsync
      case ("new", let size?): .new(diskBytes: size * 1024)
      case ("running", _): .running
      case ("ended", let status?): .ended(status: Int32(min(status, 255)))
      default: throw JobError("the machine's answer makes no sense")
      }
    return (phase, output.dropFirst(line.count + 1))
  }

  /// Sends the files and what was fetched from earlier machines, and starts the task unless it runs.
  func start(isFirstTime: Bool) async throws {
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
    if isFirstTime, job.machines.count > 1 {
      try await send(["--recursive", "--ignore-times", job.results + "/"], to: JobTask.workdirPath + "/")
    }
    for (name, text) in ["setup": job.task.setup, "run": job.task.run, "main": try main()] {
      try PrivateFile.write(text + "\n", to: folder.file("private/sent/" + name))
    }
    try await send(["--recursive", folder.file("private/sent/")], to: control + "/")
    let script = """
      trap '' HUP; cd \(control) && mkdir \(started) || exit
      sh main >> log 2>&1 < /dev/null &
      echo $! > \(started)/pid
      """
    _ = try await ssh([host, script], within: .seconds(60))
  }

  /// The home of the machine's user: `/root`, or `/workspace` with an earlier worker.
  private func home() async throws -> String {
    let output = try await ssh([host, #"printf '\n%s' "$HOME""#], within: .seconds(60))
    let path = String(decoding: output, as: UTF8.self).split(separator: "\n").last ?? ""
    guard path.hasPrefix("/") else { throw JobError("the machine's HOME is not an absolute path") }
    return String(path)
  }

  private func main() throws -> String {
    let own = [
      "TASK_ID": job.id, "NUM_NODES": "1", "NUM_GPUS_PER_NODE": "\(resources.gpus)", "NODE_RANK": "0",
      "NODE_IPS": "127.0.0.1",
      "SETUP_NODE_RANK": "0", "SETUP_NODE_IPS": "127.0.0.1", "SETUP_NUM_GPUS_PER_NODE": "\(resources.gpus)",
    ]
    let variables = try own.map { ["SKYPILOT_" + $0, $1] } + [["PYTHONUNBUFFERED", "1"]] + folder.secrets().variables
    return TaskScript(job.task, control: control, workdir: JobTask.workdirPath, variables: variables).text
  }

  /// Brings the outputs here. The provider may be hostile, so only plain files and folders are taken, and they replace the
  /// former ones only when all have come.
  func fetch(showsProgress: Bool) async throws {
    let rules = job.task.outputs.flatMap { path in
      path.indices.filter { path[$0] == "/" }.map { "/\(path[...$0])" } + ["/\(path)", "/\(path)/**"]
    }
    try await rsync(
      ["--recursive", "--delay-updates", "--delete-delay", "--chmod=D755,F644"]
        + rules.map { "--include=" + $0 }
        + ["--exclude=*", "\(host):\(JobTask.workdirPath)/", job.results + "/"], showsProgress: showsProgress)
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
