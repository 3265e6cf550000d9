import Foundation
import NodeAPI
import NodeProcesses

/// A copy of the example, and the jobs that are launched in it.
final class Project {
  struct Job: Decodable {
    let state: JobDocument.State
    let note, results: String
    let status: Int32?
    let budgetMicros: Int64
    let providers, leases: [String]
  }

  /// On its first machine it hangs half-way.
  static let training = "[ -e outputs/checkpoint.json ] || { python train.py 4; sleep 9999; }; python train.py 8"

  private let directory: TemporaryDirectory
  private let renter: TestNode
  let path: String

  init(_ renter: TestNode) throws {
    (directory, self.renter) = (try TemporaryDirectory(), renter)
    path = directory.file("a project")
    try FileManager.default.copyItem(atPath: TestPython.root + "/Examples/training", toPath: path)
  }

  deinit { killRunners() }

  func run(_ words: [String], environment: [String: String] = [:]) async throws -> FinishedCommand {
    try await FinishedCommand.run(
      "/usr/bin/env", ["-C", path] + words, environment: environment.merging(["P2PNODE_DATA": renter.directory]) { $1 },
      within: .seconds(400))
  }

  /// Launches a job without a question, and waits for its end.
  func launch(_ words: String..., environment: [String: String] = [:]) async throws -> FinishedCommand {
    try await run([NodeBinary.path, "launch", "--yes"] + words, environment: environment)
  }

  /// Launches a job without a question, and does not wait.
  func detach(_ words: String...) async throws -> (id: String, plan: String) {
    let result = try await run([NodeBinary.path, "launch", "--yes", "--detach"] + words)
    guard result.exit == .status(0) else { throw UnexpectedResult(command: words, result: result) }
    return (String(result.output.dropLast()), result.error)
  }

  func killRunners() {
    for id in (try? FileManager.default.contentsOfDirectory(atPath: renter.file("jobs"))) ?? [] {
      guard
        let process = (try? String(contentsOfFile: renter.file("jobs/\(id)/lock"), encoding: .utf8)).flatMap({
          Int32($0.dropLast())
        }),
        (try? String(contentsOfFile: "/proc/\(process)/cmdline", encoding: .utf8))?.contains(id) == true
      else { continue }
      kill(process, SIGKILL)
    }
  }

  @discardableResult
  func job(_ id: String, _ what: String, _ holds: (Job) -> Bool) async throws -> Job {
    var known: (file: Data?, job: Job)?
    return try await eventually("the job \(what)", within: .seconds(180)) {
      // The command is started only when there is news: this waits for minutes.
      let file = FileManager.default.contents(atPath: renter.file("jobs/\(id)/job.json"))
      if known == nil || known?.file != file { known = (file, try await renter.document("job", id)) }
      guard let job = known?.job, holds(job) else {
        throw TimeoutError(description: try String(contentsOfFile: renter.file("jobs/\(id)/log"), encoding: .utf8))
      }
      return job
    }
  }
}
