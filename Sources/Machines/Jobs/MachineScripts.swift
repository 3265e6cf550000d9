import Market
import NodeAPI
import WorkerProtocol

/// The commands by which a job's runner prepares, starts, follows and stops a task over ssh.
package struct MachineScripts: Sendable {
  /// The most bytes of the log at a time.
  package static let logBytes = 1 << 20

  /// This close to the deadline a look hardly waits, since the next one may have to move it.
  private static let urgentSeconds: Int64 = 30

  /// The image may have a `PATH` without the usual commands. Its own folders stay first, because the task inherits this
  /// and must find the image's Python, not the system's.
  private static let preamble = """
    PATH=$PATH:/usr/bin:/bin
    container=$(cat /proc/sys/kernel/random/boot_id)/$(cut -d ' ' -f 22 /proc/1/stat)
    """

  private let places: TaskPlaces
  private let jobID: JobID
  private let mark: String?
  private let known: TaskStart?

  /// - Parameters:
  ///   - mark: see ``Job/mark(on:)``.
  ///   - known: what the renter has noted of the task's start.
  package init(places: TaskPlaces, jobID: JobID, mark: String?, known: TaskStart?) {
    self.places = places
    self.jobID = jobID
    self.mark = mark
    self.known = known
  }

  private var control: String { places.control.shellWord }
  private var memory: String { places.memory.shellWord }
  private var workspace: String { places.workspace.shellWord }

  /// Writes a ``TaskReport`` as a line, and then the log from an offset on. While the task runs and has written nothing
  /// new, it waits for up to three seconds.
  ///
  /// - Parameter signalInSeconds: when the task gets SIGTERM unless a later look moves that.
  package func look(logFrom offset: Int, signalInSeconds: Int64) -> String {
    """
    \(Self.preamble)
    pid=$(cat \(memory)/pid 2> /dev/null)
    [ "$container" != \((known?.container ?? "").shellWord) ] || pid=${pid:-\(known?.process.map(String.init) ?? "")}
    is_alive() { [ -n "$pid" ] && grep -qs '^State:.[^Z]' "/proc/$pid/status"; }
    log=\(control)/log
    if is_alive; then
      \(setDeadline(inSeconds: signalInSeconds))
      [ -f "$log" ] || log=/proc/$pid/fd/1
      for turn in \(signalInSeconds < Self.urgentSeconds ? "1 2" : "1 2 3 4 5 6 7 8 9 10"); do
        is_alive && [ "$(wc -c < "$log")" -le \(offset) ] && sleep 0.3 || break
      done
    fi
    is_alive || { pid=; log=\(control)/log; }
    yes_if() { ! "$@" > /dev/null 2>&1 || echo yes; }
    set -- $(df -Pk \(workspace) | tail -n 1)
    echo "container=$container" "alive=$pid" "disk=$2" "free=$4" \\
      "status=$(cat \(memory)/status \(control)/status 2> /dev/null | head -n 1)" \\
      "started=$(cat \(control)/started 2> /dev/null)" \\
      "writable=$(yes_if test -w \(workspace))" \\
      "marked=$(yes_if test "$\(LeaseSetupDocument.jobVariable)" = \((mark ?? "").shellWord))" \\
      "notice=$(yes_if test -f /run/p2pnode/lease/notice)" \\
      "draining=$(yes_if test -f \(NoticeFile.draining.path))" \\
      "rsync=$(PATH=\(TaskPlaces.tools):$PATH; yes_if command -v rsync)" \\
      "files=$(yes_if ls -d \(workspace)/.job-\(jobID)*)"
    if [ -f "$log" ]; then
      tail -c +\(offset + 1) "$log" | head -c \(Self.logBytes)
    elif [ -w \(workspace) ] && [ "$\(LeaseSetupDocument.jobVariable)" = \((mark ?? "").shellWord) ]; then
      cat /run/p2pnode/lease/notice 2> /dev/null
    fi
    true
    """
  }

  /// Frees the disk space of the log's first bytes, where the image and the file system allow that. Offsets stay valid.
  package func discardLog(before offset: Int) -> String {
    "PATH=$PATH:/usr/bin:/bin; fallocate --punch-hole --length \(offset) \(control)/log 2> /dev/null || true"
  }

  /// The machine's clock may differ from the renter's, so the deadline is sent as a span.
  private func setDeadline(inSeconds seconds: Int64) -> String {
    "mkdir -p \(memory) && echo $(($(date +%s) + \(seconds))) > \(memory)/deadline"
  }

  /// Ends what earlier tasks have left running, and deletes their outputs and their variables.
  ///
  /// - Parameter inheritance: nil unless the machine has just been taken over.
  package func prepare(after inheritance: Job.Inheritance?) -> String {
    let stale = (inheritance?.stalePaths ?? []).map {
      ($0 == "." ? places.workdir : "\(places.workdir)/\($0)").shellWord
    }
    // This script is in the environment of ssh's own shell. With the brackets, the pattern does not match itself.
    return """
      \(Self.preamble)
      for file in $(grep -ls '\(TaskPlaces.tagVariable)[=]' /proc/[0-9]*/environ); do
        kill -KILL "$(echo "$file" | cut -d / -f 3)" 2> /dev/null
      done
      rm -rf \(([places.doneMarker.shellWord, places.profile.shellWord] + stale).joined(separator: " "))
      """
  }

  /// Deletes the logs and variables that the replicas before this one have left on a kept disk.
  package func forgetEarlierJobs() -> String {
    """
    \(Self.preamble)
    for folder in \(workspace)/.job-*; do case $folder in */.job-\(jobID)*) ;; *) rm -rf "$folder" ;; esac; done
    """
  }

  /// Makes each bucket appear at its target. What the image has there is moved aside, as a mount would hide it.
  package func link(_ buckets: [Bucket], home: String) -> String {
    let commands = buckets.map { bucket in
      let source = places.folder(of: bucket).shellWord
      let path = JobTask.Mount(source: "", target: bucket.target).path(home: home)
      let target = String(path.dropLast(path.hasSuffix("/") ? 1 : 0)).shellWord
      return (bucket.isFile ? "" : "mkdir -p \(source); ") + "link \(source) \(target)"
    }
    return """
      \(Self.preamble)
      set -e
      link() {
        mkdir -p "$(dirname "$2")"
        [ -L "$2" ] || [ ! -e "$2" ] || mv "$2" "$2.replaced"
        ln -sfn "$1" "$2"
      }
      \(commands.joined(separator: "\n"))
      """
  }

  /// Starts the task unless it has been started, and writes a ``TaskReport`` with its container and process.
  package func start(signalInSeconds: Int64) -> String {
    """
    \(Self.preamble)
    trap '' HUP
    cd \(control) || exit
    (set -C; echo "$container" > started) || exit
    \(setDeadline(inSeconds: signalInSeconds))
    : > log
    sh main >> log 2>&1 < /dev/null &
    echo $! > \(memory)/pid
    echo "container=$container alive=$!"
    """
  }

  /// Writes a line with `@` and the time at which `run` has first started, if it has.
  package func runStart(format: String) -> String {
    """
    \(Self.preamble)
    marker=$(ls -tr \(workspace)/.job-\(jobID)*/\(TaskPlaces.runMarkerName) 2> /dev/null | head -n 1)
    [ -z "$marker" ] || printf '\\n@%s' "$(date -u -r "$marker" \(format))"
    """
  }

  /// Writes the names of a few files in the workspace that `run` has written and that are not fetched, a line each.
  package func listStrayFiles(of task: JobTask) -> String {
    let fetched = task.fetchesNewFiles ? ["*"] : task.outputs
    return "\(findStrayFiles(outputs: fetched)) -print 2> /dev/null | head -n 3 | cut -c 3-200"
  }

  /// Gives those files a second name in ``TaskPlaces/strayFiles(ofJob:)``, so that they outlive the working directory.
  package func preserveStrayFiles(outputs: [String]) -> String {
    let folder = places.strayFiles(ofJob: jobID).shellWord
    let link = #"mkdir -p "$0" && cp -fl --parents "$@" "$0""#
    return "\(findStrayFiles(outputs: outputs)) -exec sh -c \(link.shellWord) \(folder) {} +"
  }

  /// A script that ends with a `find` command without an action.
  private func findStrayFiles(outputs: [String]) -> String {
    let ownFolders =
      outputs.map { "./\(JobTask.workdir)/\($0)" } + [
        "./job-*", "./miniconda3", "./sky_templates", "./" + TaskTools.pythonFolder,
      ]
    let hidden = ["*/.*", "*/__pycache__"]
    let skipped = (ownFolders + hidden).map { "-path \($0.shellWord)" }.joined(separator: " -o ")
    return """
      \(Self.preamble)
      cd \(workspace) || exit 0
      find . \\( \(skipped) \\) -prune -o -type f -newer \(places.runMarker.shellWord)
      """
  }
}
