import Market

/// The shell script that runs a task's `setup` and `run` on its machine, and writes down their exit status.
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
    unset P2PNODE_EXPORTS
    p2pnode_step=$1
    cd "$2" || exit
    set --
    (. "$p2pnode_step")
    """

  /// The script. It contains the secrets, so it deletes itself.
  package let text: String

  /// - Parameters:
  ///   - control: the folder with this script, `setup` and `run`; the status is written there.
  ///   - variables: each a name and a value.
  package init(_ task: JobTask, control: String, workdir: String, variables: [[String]]) {
    let exports = variables.map { "export \($0[0])=\($0[1].shellWord)" }.joined(separator: "\n")
    let link = "\"$HOME\"/\(JobTask.workdir)"
    let folder = control.shellWord
    let directory = workdir.shellWord
    text = """
      rm \(folder)/main
      mkdir -p \(directory)
      cd \(directory)
      [ -e \(link) ] || ln -s \(directory) \(link)
      \(task.outputs == JobTask().outputs ? "mkdir -p outputs" : "")
      printf '%s\\n' \(Self.bashStep.shellWord) > \(folder)/step
      p2pnode_exports=\(exports.shellWord)
      step() {
        case $SHELL in
          */bash)
            P2PNODE_EXPORTS=$p2pnode_exports "$SHELL" --norc -i \(folder)/step "$1" \(directory) 3>&2 2> /dev/null
            ;;
          *) (set -- "$SHELL" "$1"; eval "$p2pnode_exports"; exec "$@") ;;
        esac
      }
      step \(folder)/setup && step \(folder)/run
      echo $? > \(folder)/status
      """
  }
}
