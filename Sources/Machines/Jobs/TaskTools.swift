/// The programs that SkyPilot's machines have and an image may lack: `sudo`, `conda` and `uv`.
package struct TaskTools {
  /// Stands in for sudo. The task is root already, so it drops the options and runs the rest.
  static let sudo = """
    #!/bin/sh
    while [ $# -gt 0 ]; do
      case $1 in
        -u | -g | -p | --user | --group) shift 2 ;;
        -*) shift ;;
        *) break ;;
      esac
    done
    [ $# -eq 0 ] || exec env "$@"
    """

  /// Miniforge goes where SkyPilot has it, since tasks name that folder.
  private static let installConda = """
    command -v conda > /dev/null || {
      [ -x ~/miniconda3/bin/conda ] || {
        echo "[the image has no conda; installing Miniforge]"
        release=https://github.com/conda-forge/miniforge/releases/latest/download
        url=${P2PNODE_CONDA_INSTALLER:-$release/Miniforge3-Linux-$(uname -m).sh}
        installer=$(mktemp -d)/miniforge.sh
        download='import sys, urllib.request; urllib.request.urlretrieve(*sys.argv[1:])'
        { curl -fsSL -o "$installer" "$url" || wget -qO "$installer" "$url" || python3 -c "$download" "$url" "$installer"; } \\
          2> /dev/null && bash "$installer" -b -u -p ~/miniconda3 > /dev/null
      } && ~/miniconda3/bin/conda init bash > /dev/null
    } || echo "[Miniforge could not be installed; choose an image that has conda]"
    """

  private static let installUV = """
    command -v uv > /dev/null || PIP_BREAK_SYSTEM_PACKAGES=1 PIP_ROOT_USER_ACTION=ignore python3 -m pip install --quiet uv ||
      echo "[uv could not be installed; choose an image that has uv or pip]"
    """

  private let usesConda: Bool
  private let usesUV: Bool

  /// A task that installs one of them itself is left to do so.
  package init(_ task: JobTask) {
    let lines = "\(task.setup)\n\(task.run)".split(separator: "\n").filter { $0.prefixMatch(of: /\s*#/) == nil }
    let text = lines.joined(separator: "\n")
    usesConda = text.contains(/(?:^|[\s;&|(])conda\s+[a-z]|miniconda3\//) && !text.contains(/Mini(?:conda|forge)3-/)
    usesUV =
      text.contains(/(?:^|[\s;&|(])uvx?\s+[a-z-]/) && !text.contains(/astral\.sh|pip3? install[^\n]*\suv(?:\s|$)/)
  }

  /// The names of those that the task uses.
  package var names: [String] { (usesConda ? ["conda"] : []) + (usesUV ? ["uv"] : []) }

  /// The script that installs them where they are missing; empty if the task uses none.
  var installation: String {
    ((usesConda ? [Self.installConda] : []) + (usesUV ? [Self.installUV] : [])).joined(separator: "\n")
  }
}
