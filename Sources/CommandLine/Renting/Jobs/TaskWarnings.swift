import Foundation
import Jobs
import Programs

/// Mistakes in a task that can be seen before a machine is bought. They are warnings, since a task may make up for them.
enum TaskWarnings {
  /// - Parameter workdir: the names of the files that are sent to the working directory; nil without one.
  static func all(for task: JobTask, workdir: [String]?) -> [String] {
    [syntaxError(in: task.setup, named: "setup"), syntaxError(in: task.run, named: "run")].compactMap { $0 }
      + missingScript(in: task, workdir: workdir) + unsharedStorage(in: task)
  }

  private static func unsharedStorage(in task: JobTask) -> [String] {
    let written = (task.buckets ?? []).filter(\.isWritable).map(\.url)
    guard task.machineCount > 1, !written.isEmpty else { return [] }
    return ["Each machine gets its own copy of \(written.excerpt), and does not see what the others write there."]
  }

  static func syntaxError(in script: String, named name: String) -> String? {
    guard
      let outcome = try? Program.outcome(
        of: "bash", ["-O", "extglob", "-n"], input: Array(script.utf8), within: .seconds(10)),
      outcome.exit != .status(0), let line = outcome.errorOutput.split(separator: "\n").first
    else { return nil }
    let message = line.replacing(/^\S*bash:\s/, with: "")
    return "`\(name)` is not a valid shell script: \(message)"
  }

  /// Only a task that is a single command is judged. Anything longer may create or download its script.
  private static func missingScript(in task: JobTask, workdir: [String]?) -> [String] {
    let command = task.run.trimmingCharacters(in: .whitespacesAndNewlines)
    guard task.setup.isEmpty, task.mounts.count == 1, task.buckets == nil, let workdir,
      let match = command.wholeMatch(of: /(?:python[0-9.]*|bash|sh) (?:\.\/)?(\w[\w.\/-]*\.(?:py|sh))(?: .*)?/),
      !workdir.contains(String(match.1))
    else { return [] }
    return ["\(match.1) is not among the files to upload."]
  }
}
