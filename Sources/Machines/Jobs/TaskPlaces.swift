import NodeAPI
import WorkerProtocol

/// Where one attempt of a task has its files on the machine.
package struct TaskPlaces: Sendable {
  /// The variable that all of a task's processes inherit, with the attempt as its value.
  static let tagVariable = "P2PNODE_TASK"
  /// Where the worker puts an rsync for images that have none, or an old one.
  package static let tools = "/run/p2pnode/tools/bin"

  /// The command that runs that rsync on the machine.
  package static let rsync = "PATH=\(tools):$PATH rsync"
  static let runMarkerName: String = "run-started"

  let attempt: String
  /// The folder that outlives the container.
  let workspace: String
  /// The folder in memory, which can be written when the disk is full, and which goes with the container.
  let memory: String
  /// The script that gives every shell the task's variables.
  let profile: String

  /// The folder in which the machines of a group tell each other how far they are. Tasks like to empty `/dev/shm`.
  let milestones: String
  let hostsFile: String

  /// - Parameter root: what the machine's paths begin with; empty except in tests.
  package init(attempt: String, root: String = "") {
    self.attempt = attempt
    workspace = root + "/workspace"
    memory = root + "/dev/shm/job-\(attempt)"
    milestones = root + "/run/job-\(attempt)"
    hostsFile = root + "/etc/hosts"
    profile = root + "/etc/profile.d/p2pnode-job.sh"
  }

  /// The folder with the task's scripts, its log and its exit status.
  package var control: String { "\(workspace)/.job-\(attempt)" }
  package var workdir: String { "\(workspace)/\(JobTask.workdir)" }
  /// The file that is created when `setup` is finished.
  var runMarker: String { "\(control)/\(Self.runMarkerName)" }
  /// Where the files wait for `setup` that the task has written outside of its outputs on earlier machines.
  package var earlierFiles: String { "\(control)/earlier" }
  var keepList: String { "\(workspace)/\(WorkerStream.keepList)" }
  var doneMarker: String { "\(workspace)/\(WorkerStream.doneMarker)" }

  /// Where the files that a job has written outside of its outputs are kept from the next job.
  package func strayFiles(ofJob id: JobID) -> String { "\(workspace)/job-\(id)" }

  /// The folder that stands for a bucket. It is in the workspace, so that it can be read after the end of the lease.
  package func folder(of bucket: Bucket) -> String { "\(workspace)/.buckets/\(bucket.key)" }
}
