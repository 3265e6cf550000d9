import Foundation
import Jobs
import NodeAPI
import Programs
import TestFiles
import Testing

/// A folder in which a task's scripts run as they do on a rented machine.
///
/// Its home has a `.bashrc` that begins like Debian's. Its `PATH` has only the commands that the scripts need, so that
/// it has neither `sudo` nor `conda`.
final class LocalMachine {
  private static let commands = """
    basename bash cat chmod cp cut date df dirname env find grep head ln ls mkdir mktemp mv python3 readlink rm script sed \
    setsid sh sleep stty su id tail tee touch tr uname wc
    """

  let top: TemporaryDirectory
  let places: TaskPlaces
  private let attempt: String
  private let shell: String
  private var start: TaskStart?

  init(shell: String = "/bin/bash", attempt: String = UUID().uuidString) throws {
    self.attempt = attempt
    top = try TemporaryDirectory()
    places = TaskPlaces(attempt: attempt, root: top.file("a machine"))
    self.shell = shell
    for path in [top.file("home"), top.file("bin"), places.control + "/bin/first", top.file("a machine/etc")] {
      try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    }
    for name in Self.commands.split(separator: " ") {
      try FileManager.default.createSymbolicLink(
        atPath: top.file("bin/\(name)"), withDestinationPath: "/usr/bin/\(name)")
    }
    let bashrc = "case $- in *i*) ;; *) return ;; esac\nPATH=\(top.file("bin"))\nexport SECRET=lost\ncd /\n"
    _ = try top.write(bashrc, to: "home/.bashrc")
  }

  deinit {
    // Ends what the task has left running, and nothing else.
    let command = "kill -KILL $(grep -lsE 'P2PNODE_TASK[=](group-)?\(attempt)' /proc/[0-9]*/environ | cut -d / -f 3)"
    _ = try? Program.run("sh", ["-c", command])
  }

  var scripts: MachineScripts { MachineScripts(places: places, jobID: JobID(attempt), mark: nil, known: start) }

  @discardableResult
  func run(_ script: String) throws -> [UInt8] {
    let variables = ["HOME=\(top.file("home"))", "SHELL=\(shell)", "PATH=\(top.file("image")):/usr/bin:/bin"]
    return try Program.output(
      of: "env", ["-i"] + variables + ["setsid", "--wait", "sh", "-c", script], within: .seconds(60))
  }

  /// Sends a task's scripts, and starts it.
  func start(_ task: JobTask, group: MachineGroup? = nil, variables: [[String]] = [["SECRET", "it's $5!"]]) throws {
    for (name, text) in TaskScript(task, places: places, group: group, variables: variables).files {
      let path = "\(places.control)/\(name)"
      try #require(
        FileManager.default.createFile(atPath: path, contents: Data(text.utf8), attributes: [.posixPermissions: 0o700]))
    }
    let report = try #require(TaskReport(line: try run(scripts.start(signalInSeconds: 600)).dropLast()))
    start = TaskStart(container: report.container, process: report.process)
  }

  /// Looks until the task has ended or its log has a text.
  func follow(until text: String? = nil, signalInSeconds: Int64 = 600) throws -> (phase: TaskPhase, log: String) {
    var log: [UInt8] = []
    while true {
      let answer = try run(scripts.look(logFrom: log.count, signalInSeconds: signalInSeconds))
      let line = answer.prefix { $0 != UInt8(ascii: "\n") }
      let phase = try #require(TaskReport(line: line)).phase(start: start)
      log += answer.dropFirst(line.count + 1)
      let whole = String(decoding: log, as: UTF8.self)
      if phase != .running || text.map(whole.contains) == true { return (phase, whole) }
    }
  }

  /// Runs a task to its end.
  func perform(setup: String = "", run: String, columns: Int? = nil) throws -> (phase: TaskPhase, log: String) {
    var task = JobTask()
    task.setup = setup
    task.run = run
    task.terminalColumns = columns
    try start(task)
    return try follow()
  }

  /// Whether a file exists in the workspace.
  func has(_ path: String) -> Bool { access("\(places.control)/../\(path)", F_OK) == 0 }
}
