import Market

/// The scripts that run a task on its machine. They need no connection to the renter.
///
/// `main` gives the task a terminal, `supervise` enforces its deadline and records how it ended, and `task` runs each of
/// its steps through `step`.
package struct TaskScript {
  /// Runs one step as SkyPilot does: after `~/.bashrc` and conda's shell functions, with the task's variables on top.
  ///
  /// Debian's and Ubuntu's `.bashrc` return at once unless bash is interactive. Without a terminal, an interactive bash
  /// starts with warnings about job control, so its standard error is passed as descriptor 3 and restored here. The step
  /// runs in a subshell, where errors and signals act as in any script.
  private static let bashStep = """
    exec 2>&3 3>&-
    set +m +H
    [ ! -f ~/.bashrc ] || . ~/.bashrc
    unset HISTFILE
    p2pnode_conda="$(conda info --base 2> /dev/null)/etc/profile.d/conda.sh"
    set -a
    [ ! -f "$p2pnode_conda" ] || . "$p2pnode_conda"
    set +a
    eval "$P2PNODE_EXPORTS"
    PATH=$3/first:$PATH:$3
    [ ! -f "$3/activate" ] || . "$3/activate"
    unset P2PNODE_EXPORTS
    p2pnode_step=$1
    cd "$2" || exit
    set --
    (. "$p2pnode_step")
    """

  let task: JobTask
  let places: TaskPlaces
  /// Nil on a single machine.
  let group: GroupScript?
  let stopsAtNotice: Bool
  /// The notice of an interruptible lease.
  package var noticeMs: TimeSpan?
  private let idleMs: TimeSpan
  private let variables: [[String]]

  /// - Parameters:
  ///   - idleMs: for how long the machine is to stay after the task.
  ///   - variables: each a name and a value.
  package init(
    _ task: JobTask, places: TaskPlaces, group: MachineGroup? = nil, idleMs: TimeSpan = 0, stopsAtNotice: Bool = true,
    variables: [[String]]
  ) {
    self.group = group.map { GroupScript(group: $0, places: places) }
    self.task = task
    self.places = places
    self.idleMs = idleMs
    self.stopsAtNotice = stopsAtNotice
    self.variables = variables
  }

  /// The files for ``TaskPlaces/control``, by name.
  package var files: [String: String] {
    var scripts = [
      "main": main, "supervise": supervisor, "task": steps, "step": Self.bashStep, "variables": exports(variables),
      "tools": TaskTools(task).installation(in: places), "setup": task.setup, "run": task.run,
      "bin/sudo": TaskTools.sudo,
    ]
    if task.buckets != nil { scripts["bin/first/find"] = TaskTools.find }
    scripts.merge(group?.files ?? [:]) { $1 }
    return scripts.mapValues { $0 + "\n" }
  }

  var control: String { places.control.shellWord }
  var memory: String { places.memory.shellWord }

  private func exports(_ variables: [[String]]) -> String {
    variables.map { "export \($0[0])=\($0[1].shellWord)" }.joined(separator: "\n")
  }

  /// A provider that bills by use ends an unattended lease when it finds the marker. A task that was interrupted may be
  /// started again, so it leaves none.
  private var main: String {
    let idleSeconds = min(idleMs.seconds, Int64(Int32.max))
    let markDone = "sleep \(idleSeconds); touch \(places.doneMarker.shellWord)"
    return """
      printf '%s\\n' \(essentialPaths.map(\.shellWord).joined(separator: " ")) > \(places.keepList.shellWord)
      \(supervisorInTerminal)
      mkdir -p \(control)
      [ -f \(control)/log ] || cat /proc/self/fd/3 3>&1 > \(control)/log
      grep -qs interrupted \(memory)/status || \(TaskPlaces.tagVariable)=idle sh -c \(markDone.shellWord) &
      """
  }

  /// What the job downloads, relative to the workspace.
  private var essentialPaths: [String] {
    let buckets = (task.buckets ?? []).filter { $0.isWritable && !$0.isDirect }.map(places.folder)
    let paths = [places.control] + task.outputs.map { "\(places.workdir)/\($0)" } + buckets
    return paths.map { String($0.dropFirst(places.workspace.count + 1)) }
  }

  /// Most programs show colors and progress bars only on a terminal. The lines of several machines are mixed, and a
  /// server that `setup` starts would lose its terminal, so those get none.
  private var supervisorInTerminal: String {
    let plain = "sh \(control)/supervise"
    guard let columns = task.terminalColumns, task.machineCount == 1, !task.run.isEmpty else { return plain }
    let command = "stty -onlcr cols \(columns) rows 24 2> /dev/null; exec \(plain) < /dev/null"
    return """
      if script -qc true /dev/null > /dev/null 2>&1; then
        TERM=xterm-256color PAGER=cat GIT_PAGER=cat script -qfc \(command.shellWord) /dev/null
      else
        \(plain)
      fi
      """
  }

  /// The task's variables also go to the profile, except for those that could break the shell of ssh.
  private var steps: String {
    let workdir = places.workdir.shellWord
    let link = "\"$HOME\"/\(JobTask.workdir)"
    let profile = places.profile.shellWord
    let harmless = variables.filter { $0[0].wholeMatch(of: /PATH|HOME|SHELL|LD_.*/) == nil }
    return """
      mkdir -p \(workdir)
      cd \(workdir)
      [ -e \(link) ] || ln -s \(workdir) \(link)
      \(task.outputs == JobTask().outputs ? "mkdir -p outputs" : "")
      mkdir -p "$(dirname \(profile))" && printf '%s\\n' \(exports(harmless).shellWord) > \(profile)
      p2pnode_exports=$(cat \(control)/variables)
      # Both have the secrets, and the workspace outlives the lease.
      rm \(control)/task \(control)/variables
      step() {
        case $SHELL in
          */bash)
            P2PNODE_EXPORTS=$p2pnode_exports "$SHELL" --norc -i \(control)/step "$1" \(workdir) \(control)/bin 3>&2 2> /dev/null
            ;;
          *) (set -- "$SHELL" "$1"; eval "$p2pnode_exports"; PATH=\(control)/bin/first:$PATH:\(control)/bin; exec "$@") ;;
        esac
      }
      \(TaskTools(task).installation(in: places).isEmpty ? "" : "step \(control)/tools")
      \(group?.definitions ?? "")
      \(stages.joined(separator: " && "))
      """
  }

  /// A machine whose `run` has returned may still serve the others, as Ray's workers do, so all end together.
  private var stages: [String] {
    let marker = places.runMarker.shellWord
    let earlier = places.earlierFiles.shellWord
    // Listings have times in seconds, and what `setup` has made must not pass for a result.
    let pause = task.fetchesNewFiles && !task.setup.isEmpty ? "sleep 1; " : ""
    // The newer file wins, so that an upload replaces its older version among the results.
    let takeEarlier =
      "[ ! -d \(earlier) ] || { cp -alfu \(earlier)/. \(places.workdir.shellWord) && rm -rf \(earlier); }"
    let noteStart = "{ { \(takeEarlier); } && { \(pause)touch \(marker) 2> /dev/null; }; true; }"
    let all = [
      "step \(control)/setup", group?.meet(at: .ready), noteStart, "step \(control)/run", group?.meet(at: .done),
    ]
    return all.compactMap { $0 }
  }
}
