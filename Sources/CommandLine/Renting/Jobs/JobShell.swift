import CommandSupport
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
  var member: Job.Member { machine.members[rank] }
  var isInGroup: Bool { job.task.machineCount > 1 }
  var places: TaskPlaces { TaskPlaces(attempt: job.attempt(on: machine)) }
  var scripts: MachineScripts {
    MachineScripts(places: places, jobID: job.id, mark: job.mark(on: machine), known: member.start)
  }

  /// While there is nothing new, the answer takes a few seconds.
  func look(signalInSeconds: Int64) async throws -> TaskSnapshot {
    let script = scripts.look(logFrom: member.logBytes, signalInSeconds: signalInSeconds)
    let (report, log) = try await report(from: script, within: .milliseconds(job.lookTimeoutMs))
    var snapshot = TaskSnapshot(report.phase(start: member.start))
    snapshot.log = log
    snapshot.isDiskFull = report.isDiskFull
    snapshot.freeKiB = report.freeKiB
    snapshot.isDraining = report.isDraining
    return snapshot
  }

  func start(signalInSeconds: Int64) async throws -> TaskStart {
    let (report, _) = try await report(from: scripts.start(signalInSeconds: signalInSeconds), within: Self.answerTime)
    return TaskStart(container: report.container, process: report.process)
  }

  private func report(from script: String, within limit: Duration) async throws -> (TaskReport, ArraySlice<UInt8>) {
    let output = try await ssh([host, script], within: limit)
    let line = output.prefix { $0 != UInt8(ascii: "\n") }
    guard let report = TaskReport(line: line) else { throw CommandFailure("the machine sent an unexpected response") }
    return (report, output.dropFirst(line.count + 1))
  }

  /// The names of a few files in `/workspace` that the task has written outside of its outputs.
  func strayFiles() async throws -> [String] {
    let output = try await run(scripts.listStrayFiles(of: job.task))
    return String(decoding: output, as: UTF8.self).split(separator: "\n").prefix(3).map { String($0.prefix(200)) }
  }

  /// How the other machines of the group reach this one.
  func peer() async throws -> MachineGroup.Peer {
    let address = try await value(of: "$P2PNODE_ADDRESS")
    let hostname = try await value(of: "$(PATH=/usr/bin:/bin; cat /proc/sys/kernel/hostname)")
    guard let peer = MachineGroup.Peer(address: address, hostname: hostname) else {
      throw CommandFailure("the machine has no valid address or name")
    }
    return peer
  }

  /// The home of the machine's user: `/root`, or `/workspace` with an earlier worker.
  func home() async throws -> String {
    let path = try await value(of: "$HOME")
    guard path.hasPrefix("/") else { throw CommandFailure("the machine's HOME is not an absolute path") }
    return path
  }

  /// The image's scripts may write something first.
  private func value(of expansion: String) async throws -> String {
    let output = try await run(#"printf '\n%s' "\#(expansion)""#)
    let lines = String(decoding: output, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
    return String(lines.last ?? "")
  }

  /// Holds the connection that all commands and copies share, with the forwarded ports, for as long as it lasts.
  func connect() async throws {
    var options = ["-M", "-N", "-oExitOnForwardFailure=yes"]
    if let role = job.replica, rank == 0 {
      options.append("-L\(folder.serverSocket):127.0.0.1:\(role.port)")
      options.append("-L\(folder.machineSocket):127.0.0.1:\(WorkerStream.sshPort)")
    }
    // A socket that a killed ssh has left would keep the next one from sharing its connection.
    unlink(folder.file(host))
    let served = job.replica == nil && rank == 0 ? resources.forwards : []
    let requests = served.map { PortForwards.Request(remote: $0.remote, candidates: $0.local...$0.local) }
    try await PortForwards.open(requests, in: folder.file("")) { forwards in
      _ = try await ssh(options + forwards.sshArguments + [host], within: nil)
    }
  }

  /// Runs a script on the machine, and returns its output.
  @discardableResult
  func run(_ script: String) async throws -> [UInt8] { try await ssh([host, script], within: Self.answerTime) }

  private func ssh(_ arguments: [String], within limit: Duration?) async throws -> [UInt8] {
    do {
      return try await BackgroundProgram.run(["ssh", "-F", folder.file("ssh_config")] + arguments, within: limit)
    } catch {
      throw CommandFailure(error.reason)
    }
  }
}
