import Market

/// What SkyPilot's machines have and an image may lack: package lists, `sudo`, `conda`, `uv` and its version of Python.
package struct TaskTools {
  /// The version of Python that SkyPilot's images have.
  package static let usualPython = "3.10"
  /// The folder in the home with that Python's environment, as in SkyPilot's images.
  static let pythonFolder = "sky-user-env"
  /// The release of Miniforge that SkyPilot installs.
  private static let miniforgeVersion = "26.3.2-3"
  /// Commands of SkyPilot's images that are in Debian's packages of the same names.
  private static let basicCommands = ["curl", "gcc", "git", "jq", "patch", "unzip", "wget"]

  /// A replacement for sudo. The task already runs as root, so it only has to handle `-u` and `-s`.
  static let sudo = """
    #!/bin/sh
    user=root shell=
    while [ $# -gt 0 ]; do
      case $1 in
        -u | --user) user=$2; shift 2 ;;
        --user=*) user=${1#*=}; shift ;;
        -g | -p | --group) shift 2 ;;
        -s | -i | --shell | --login) shell=${SHELL:-/bin/sh}; shift ;;
        --) shift; break ;;
        -*) shift ;;
        *) break ;;
      esac
    done
    [ $# -gt 0 ] || [ -n "$shell" ] || exit 0
    [ $# -gt 0 ] || set -- "$shell"
    [ "$user" != root ] || exec env "$@"
    exec su -s /bin/sh -c 'exec /usr/bin/env "$@"' -- "$user" sudo "$@"
    """

  /// A bucket appears at its target as a link, which `find` enters only with this option.
  static let find = """
    #!/bin/sh
    PATH=/usr/bin:/bin exec find -H "$@"
    """

  /// Miniforge goes where SkyPilot has it, since tasks name that folder.
  private static let installConda = """
    command -v conda > /dev/null || {
      [ -x ~/miniconda3/bin/conda ] || {
        echo "[the image has no conda; installing Miniforge]"
        release=https://github.com/conda-forge/miniforge/releases/download/\(miniforgeVersion)
        installer=$(mktemp -d)/miniforge.sh
        download "${P2PNODE_CONDA_INSTALLER:-$release/Miniforge3-\(miniforgeVersion)-Linux-$(uname -m).sh}" "$installer" &&
          bash "$installer" -b -u -p ~/miniconda3 > /dev/null
      } && ~/miniconda3/bin/conda init bash > /dev/null
    } || echo "[Miniforge could not be installed; choose an image that has conda]"
    """

  private static let installUV = """
    command -v uv > /dev/null || {
      if python3 -m pip --version > /dev/null 2>&1; then
        PIP_BREAK_SYSTEM_PACKAGES=1 PIP_ROOT_USER_ACTION=ignore python3 -m pip install --quiet uv
      else
        installer=$(mktemp)
        download https://astral.sh/uv/install.sh "$installer" && UV_UNMANAGED_INSTALL=/usr/local/bin sh "$installer" > /dev/null
      fi
    } || echo "[uv could not be installed; choose an image that has uv or pip]"
    """

  /// SkyPilot's machines have a script of this name. It starts Ray on each machine, and on rank 0 waits for all of them.
  private static let installRayScripts = """
    mkdir -p ~/sky_templates/ray
    cat > ~/sky_templates/ray/start_cluster << 'END'
    #!/bin/sh
    head=$(echo "$SKYPILOT_NODE_IPS" | head -n 1)
    port=${RAY_HEAD_PORT:-6379}
    ${RAY_CMD:-ray} stop > /dev/null 2>&1
    if [ "$SKYPILOT_NODE_RANK" != 0 ]; then
      exec ${RAY_CMD:-ray} start --address "$head:$port" --disable-usage-stats
    fi
    ${RAY_CMD:-ray} start --head --port "$port" --disable-usage-stats || exit
    until [ "$(${RAY_CMD:-ray} status 2> /dev/null | grep -c ' node_')" -ge "$SKYPILOT_NUM_NODES" ]; do sleep 1; done
    END
    printf '%s\\n' '#!/bin/sh' 'exec ${RAY_CMD:-ray} stop' > ~/sky_templates/ray/stop_cluster
    chmod +x ~/sky_templates/ray/*
    """

  private static let functions = """
    has() { command -v "$1" > /dev/null; }
    lists=
    update_lists() { [ -n "$lists" ] || { lists=updated; apt-get update -qq; }; }
    require() {
      missing=
      for name in "$@"; do has $name || missing="$missing $name"; done
      [ -n "$missing" ] && has apt-get || return 0
      echo "[installing$missing]"
      update_lists && DEBIAN_FRONTEND=noninteractive apt-get install -qq ca-certificates $missing > /dev/null
    }
    download() {
      has curl || has wget || has python3 || require curl
      if has curl; then
        curl -fsSL -o "$2" "$1"
      elif has python3; then
        python3 -c 'import sys, urllib.request; urllib.request.urlretrieve(*sys.argv[1:])' "$1" "$2"
      else
        wget -nv -O "$2" "$1"
      fi
    }
    """

  private let needs: TaskNeeds
  private let python: String?

  package init(_ task: JobTask) {
    needs = TaskNeeds(task)
    python = task.python
  }

  /// The names of those that a plan mentions.
  package var names: [String] {
    let all = [python.map { "Python \($0)" }, needs.conda ? "conda" : nil, needs.runs("uvx?") ? "uv" : nil]
    return all.compactMap { $0 }
  }

  /// The script that installs what is missing; empty if the task needs nothing.
  func installation(in places: TaskPlaces) -> String {
    var parts: [String] = []
    if needs.packageLists { parts.append("! has apt-get || update_lists") }
    let commands = Self.basicCommands.filter(needs.runs)
    if !commands.isEmpty { parts.append("require " + commands.joined(separator: " ")) }
    if needs.rayScripts { parts.append(Self.installRayScripts) }
    if needs.conda { parts.append(Self.installConda) }
    if needs.runs("uvx?") || python != nil { parts.append(Self.installUV) }
    if let python { parts.append(Self.installPython(python, in: places)) }
    return parts.isEmpty ? "" : ([Self.functions] + parts).joined(separator: "\n")
  }

  /// The steps that follow read `bin/activate`.
  private static func installPython(_ version: String, in places: TaskPlaces) -> String {
    """
    environment=~/\(pythonFolder)
    case $("$environment/bin/python" --version 2> /dev/null) in
      'Python \(version)'.*) ;;
      *) rm -rf "$environment"; uv venv --quiet --seed --python \(version) "$environment" ;;
    esac && echo '. ~/\(pythonFolder)/bin/activate' > \(places.control.shellWord)/bin/activate ||
      echo "[Python \(version) could not be installed, so the task gets the image's own]"
    """
  }
}
