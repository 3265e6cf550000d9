import Foundation
import Jobs
import NodeFiles
import Programs
import WorkerProtocol

/// What a job does on its machine over `ssh`. The task runs there by itself and needs no connection.
struct JobShell: Sendable {
  private static let answerTime = Duration.seconds(60)

  let folder: JobFolder
  let job: Job
  let machine: Job.Machine
  let rank: Int
  let host: String

  var resources: JobTask.Resources { machine.resources }
  var isInGroup: Bool { job.task.machineCount > 1 }
  var places: TaskPlaces { TaskPlaces(attempt: job.attempt(on: machine)) }
  var scripts: MachineScripts {
    MachineScripts(places: places, jobID: job.id, mark: job.mark(on: machine), known: machine.members[rank].start)
  }

  /// A lease's setup with the job's image, its registry's login, and the job's mark.
  func setup(from present: LeaseSetupDocument) throws -> LeaseSetupDocument {
    guard let mark = job.mark(on: machine) else { return present }
    var setup = present
    setup.image = resources.image
    var variables = present.environment ?? [:]
    // Another variable would restart a container that the job has taken over.
    if variables[TaskPlaces.markVariable] != mark, let login = try folder.secrets().registryLogin {
      variables.merge(login.environment) { $1 }
    }
    variables[TaskPlaces.markVariable] = mark
    setup.environment = variables
    setup.group = job.groupName
    return setup
  }

  /// The machine's report, and the log from an offset on. While there is nothing new, the answer takes a few seconds.
  func look(logFrom offset: Int, signalInSeconds: Int64) async throws -> (TaskReport, ArraySlice<UInt8>) {
    try await report(from: scripts.look(logFrom: offset, signalInSeconds: signalInSeconds))
  }

  /// Starts the task.
  func start(signalInSeconds: Int64) async throws -> TaskStart {
    let (report, _) = try await report(from: scripts.start(signalInSeconds: signalInSeconds))
    return TaskStart(container: report.container, process: report.process)
  }

  private func report(from script: String) async throws -> (TaskReport, ArraySlice<UInt8>) {
    let output = try await run(script)
    let line = output.prefix { $0 != UInt8(ascii: "\n") }
    guard let report = TaskReport(line: line) else { throw JobError("the machine sent an unexpected response") }
    return (report, output.dropFirst(line.count + 1))
  }

  /// The names of a few files that the task has written in its working directory.
  func writtenFiles() async throws -> [String] {
    let lines = String(decoding: try await run(scripts.listWrittenFiles), as: UTF8.self).split(separator: "\n")
    return lines.prefix(3).map { String($0.prefix(200)) }
  }

  /// The address under which the other machines of the group reach this one.
  func address() async throws -> String {
    guard isInGroup else { return "127.0.0.1" }
    let address = try await variable("P2PNODE_ADDRESS")
    guard address.wholeMatch(of: /[0-9a-f.:]{3,45}/) != nil else { throw JobError("the machine has no address") }
    return address
  }

  /// The home of the machine's user: `/root`, or `/workspace` with an earlier worker.
  func home() async throws -> String {
    let path = try await variable("HOME")
    guard path.hasPrefix("/") else { throw JobError("the machine's HOME is not an absolute path") }
    return path
  }

  /// The image's scripts may write something first.
  private func variable(_ name: String) async throws -> String {
    let output = try await run(#"printf '\n%s' "$\#(name)""#)
    let lines = String(decoding: output, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
    return String(lines.last ?? "")
  }

  /// Forwards the ports for as long as the connection lasts.
  func forward() async throws {
    let ports = try TunnelPorts()
    let forwards = resources.forwards.map { ports.sshArgument(local: $0.local, remote: $0.remote) }
    _ = try await ssh(["-N", "-oExitOnForwardFailure=yes"] + forwards + [host], within: nil)
  }

  /// Runs a script on the machine, and returns its output.
  @discardableResult
  func run(_ script: String) async throws -> [UInt8] { try await ssh([host, script], within: Self.answerTime) }

  private func ssh(_ arguments: [String], within limit: Duration?) async throws -> [UInt8] {
    do {
      return try await BackgroundProgram.run(["ssh", "-F", folder.file("ssh_config")] + arguments, within: limit)
    } catch {
      throw JobError(error.reason)
    }
  }
}
