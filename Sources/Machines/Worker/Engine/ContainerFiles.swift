import Market
import WorkerProtocol

/// The files that a lease's container reads at its start. They run inside of it, with the image's own shell.
enum ContainerFiles {
  /// Where the container sees the worker's programs.
  static let tools = StartCommand.tools
  /// Where it sees the lease's own files.
  static let folder = StartCommand.folder
  /// The name of the constraints file for pip and uv in that folder.
  static let constraints = "constraints.txt"
  /// The name of the script from ``DriverSetup`` in that folder.
  static let driverScript: String = "driver"
  /// Where it sees a description of each stand-in GPU.
  static let standIns = "/run/p2pnode/gpus"
  /// The port of the ssh server, on the container's loopback address.
  static let port = WorkerStream.sshPort
  /// The ssh server's receive window. Dropbear 2020.81, which Ubuntu 22.04 has, refuses to start with a larger one.
  static let receiveWindow = 1 << 20

  /// The server drops a client that misses three of these intervals. Until then, a program that writes much to that
  /// client's terminal has to wait.
  private static let keepAliveSeconds = 60

  /// The command line of one of the worker's programs.
  ///
  /// - Parameter folders: further folders with libraries.
  static func tool(_ name: String, alsoSearching folders: [String] = []) -> [String] {
    let libraryPath = (["\(tools)/lib"] + folders).joined(separator: ":")
    return ["\(tools)/ld.so", "--library-path", libraryPath, "\(tools)/\(name)"]
  }

  /// The shell command that succeeds if CUDA starts.
  ///
  /// - Parameter folders: where to look for its library first, as the shell expands it.
  static func startCUDA(searching folders: String) -> String {
    (tool("p2pnode", alsoSearching: ["\"\(folders)\""]) + ["inside", "--cuda"]).joined(separator: " ")
  }

  /// The library that gives the ssh server a user database of its own.
  static let userDatabaseLibrary = "libnss_wrapper.so"
  /// Root's home in that database. It is outside of the renter's files, so nothing that happens to them breaks logins.
  private static let serverHome = "/run/p2pnode/server"

  /// The commands that copy the setup's keys to root's usual home, for a server without that library. A full disk must
  /// not fail the lease.
  static let letKeysIn = """
    mkdir -p -m 700 /workspace/.ssh; rm -rf /workspace/.ssh/authorized_keys; \
    cat \(folder)/keys > /workspace/.ssh/authorized_keys; true
    """

  /// The command that explains a kill for lack of memory in the lease's log and on all terminals.
  static let announceOutOfMemory = """
    for output in /proc/1/fd/2 /dev/pts/[0-9]*; do cat \(folder)/out-of-memory >> "$output"; done 2> /dev/null; true
    """

  /// The first process of the container. It runs the start command and becomes the ssh server, which also collects
  /// processes that lost their parent. Its output is the lease's log.
  ///
  /// Programs look in `/etc/passwd` for root's home and shell, so root's line is replaced.
  ///
  /// - Parameter logsConnections: whether the log gets all of the server's messages, and not only those about its options.
  static func start(logsConnections: Bool) -> String {
    """
    #!/bin/sh
    exec 2>&1
    umask 022
    others=
    if [ -f /etc/passwd ]; then
      while IFS= read -r line; do
        case $line in root:*) ;; *) others="$others$line
    " ;; esac
      done < /etc/passwd
    fi
    mkdir -p /etc /tmp /workspace/.ssh
    printf 'root:x:0:0:root:/workspace:/bin/sh\\n%s' "$others" > /etc/passwd
    chown 0:0 /workspace /workspace/.ssh
    chmod 755 /workspace
    chmod 700 /workspace/.ssh
    chmod 1777 /tmp
    [ ! -f \(folder)/\(driverScript) ] || (. \(folder)/\(driverScript)) > /dev/null 2>&1
    \(letKeysIn)
    [ ! -f \(folder)/notice ] || cat \(folder)/notice
    if [ -f \(folder)/command ]; then
      (
        . \(folder)/environment
        . \(folder)/directory
        \(StartCommand.run)
      ) < /dev/null &
    fi
    \(useServerHome)
    exec \(tools)/ld.so $preload --library-path \(tools)/lib \(tools)/dropbear \(logsConnections ? "-E" : "") \\
      -F -m -s -K \(keepAliveSeconds) -W \(receiveWindow) \\
      -P \(folder)/none -r \(folder)/host-key -c \(folder)/shell -p 127.0.0.1:\(port) \\
      < /dev/null > /dev/null

    """
  }

  /// Sets `preload` to the loader's options for the ssh server. Shells do not inherit the server's variables.
  private static let useServerHome = """
    preload=
    use_server_home() {
      [ -f \(tools)/lib/\(userDatabaseLibrary) ] && mkdir -p \(serverHome)/.ssh &&
        ln -sf \(folder)/keys \(serverHome)/.ssh/authorized_keys &&
        echo 'root:x:0:0:root:\(serverHome):/bin/sh' > \(serverHome)/passwd && echo 'root:x:0:' > \(serverHome)/group
    }
    if use_server_home; then
      export NSS_WRAPPER_PASSWD=\(serverHome)/passwd NSS_WRAPPER_GROUP=\(serverHome)/group
      preload='--preload \(tools)/lib/\(userDatabaseLibrary)'
    fi
    """

  /// What the ssh server runs for each shell, command and copy. The environment is the same in all of them and in the
  /// start command, which no login shell guarantees.
  ///
  /// Copies start in `/workspace` and run none of the image's scripts, whose output would corrupt them.
  static let shell = """
    #!/bin/sh
    words=$SSH_ORIGINAL_COMMAND
    unset SSH_ORIGINAL_COMMAND
    . \(folder)/environment
    cd /workspace
    case $words in
      */sftp-server) exec \(tool("sftp-server").joined(separator: " ")) ;;
      'scp '*-[tf]' '*) exec /bin/sh -c "$words" ;;
      # As root, rsync restores the files' owners, and fails for one whose id is outside of the user namespace.
      *'rsync --server '*) exec /bin/sh -c "${words%%--server *}--server --no-super ${words#*--server }" ;;
    esac
    # A person starts where the files are saved. Commands may need the image's directory.
    [ -z "$words" ] && [ -t 0 ] || . \(folder)/directory
    if [ -z "$words" ]; then
      [ ! -f \(folder)/notice ] || cat \(folder)/notice
      [ -t 0 ] || exec "$SHELL" -c '. \(folder)/profile; exec "$SHELL"'
      case $SHELL in */bash) exec "$SHELL" --rcfile \(folder)/interactive ;; esac
      ENV=\(folder)/interactive exec "$SHELL"
    fi
    words=". \(folder)/profile; $words"
    # The worker announces a lack of memory on terminals. Without one, the renter would only see "Killed".
    [ ! -t 0 ] || exec "$SHELL" -c "$words"
    count_kills() {
      kills=0
      for file in /sys/fs/cgroup/memory.events /sys/fs/cgroup/memory/memory.oom_control; do
        [ -r $file ] || continue
        while read -r key count; do [ "$key" != oom_kill ] || kills=$count; done < $file
      done
    }
    count_kills
    kills_before=$kills
    "$SHELL" -c "$words"
    status=$?
    count_kills
    [ "$kills" = "$kills_before" ] || cat \(folder)/out-of-memory >&2
    exit $status

    """

  /// Runs the image's profile scripts. `/etc/profile` itself is left out, since it would reset the image's `PATH`.
  static func profile(setup: [String: String]) -> String {
    """
    for p2pnode_script in /etc/profile.d/*.sh; do
      [ ! -r "$p2pnode_script" ] || . "$p2pnode_script" < /dev/null > /dev/null 2>&1
    done
    unset p2pnode_script
    \(exports(setup.filter { $0.key != "PATH" }))
    """
  }

  /// What an interactive shell reads. A login file usually reads `.bashrc` itself.
  static let interactive = """
    . \(folder)/profile
    p2pnode_login=/dev/null
    for p2pnode_file in .profile ${BASH_VERSION:+.bash_login .bash_profile}; do
      [ ! -r "$HOME/$p2pnode_file" ] || p2pnode_login=$HOME/$p2pnode_file
    done
    . "$p2pnode_login"
    if [ -n "$BASH_VERSION" ] && [ -r "$HOME/.bashrc" ] && ! grep -qs bashrc "$p2pnode_login"; then . "$HOME/.bashrc"; fi
    unset p2pnode_login p2pnode_file

    """

  /// Changes to the image's working directory, or to `/workspace` if it has none.
  static func directory(_ path: String?) -> String {
    "cd -- \((path ?? "/workspace").shellWord) 2> /dev/null || cd /workspace\n"
  }

  static func outOfMemory(limitBytes: Int64) -> String {
    "[a program was killed because the lease ran out of memory: it has \(limitBytes >> 20) MiB of RAM, including "
      + "/dev/shm. Use smaller batches or fewer workers, or rent more GPUs, which come with more RAM]\n"
  }

  /// The variables that a lease has unless its image or its renter sets them.
  ///
  /// - Parameter hasDefaultFilter: whether it runs under docker's or containerd's filter of system calls.
  static func defaultVariables(hasConstraints: Bool, isMapped: Bool, hasDefaultFilter: Bool) -> [String: String] {
    var variables: [String: String] = [:]
    // NCCL before 2.26.5 needs a system call for this feature that those filters refuse.
    if hasDefaultFilter { variables["NCCL_CUMEM_HOST_ENABLE"] = "0" }
    // As root, tar restores an archive's owners, and fails for one whose id is outside of the namespace.
    if isMapped { variables["TAR_OPTIONS"] = "--no-same-owner" }
    for name in ["PIP_CONSTRAINT", "UV_CONSTRAINT"] where hasConstraints {
      variables[name] = "\(folder)/\(constraints)"
    }
    return variables
  }

  static let fetchingNotice = "The lease is over. /workspace is read-only: copy what you need."
  /// The `PATH` of an image that sets none.
  static let usualPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
  static let chooseShell = "SHELL=/bin/sh\n[ ! -x /bin/bash ] || SHELL=/bin/bash\nexport SHELL"

  /// The files in ``folder`` by name, apart from the host key and the GPUs. One that is nil must not exist.
  static func scripts(
    for setup: LeaseSetupDocument, environment: String, directory: String, memoryBytes: Int64, notice: String?,
    logsConnections: Bool
  ) -> [String: String?] {
    [
      "start": start(logsConnections: logsConnections),
      "shell": shell,
      "environment": environment,
      "profile": profile(setup: setup.environment ?? [:]),
      "interactive": interactive,
      "directory": directory,
      "out-of-memory": outOfMemory(limitBytes: memoryBytes),
      "notice": notice.map { $0 + "\n" },
      "command": setup.command.map { $0 + "\n" },
      "keys": keys(of: setup),
    ]
  }

  /// The files that pass on what the image itself would run.
  static func files(describing program: ImageProgram) throws -> [String: String?] {
    [
      ImageProgram.descriptionFile: String(decoding: try WorkerJSON.line(program), as: UTF8.self),
      ImageProgram.scriptFile: program.words.isEmpty ? nil : "exec \(program.commandLine)\n",
    ]
  }

  /// Those of the files that are run, and not only read.
  static let executables = ["start", "shell"]

  static func keys(of setup: LeaseSetupDocument) -> String { setup.keys.map { $0 + "\n" }.joined() }

  /// A script that sets the variables of the image and then those of the setup.
  static func environment(image: [String: String], setup: [String: String], home: String) -> String {
    var variables = image.merging(setup) { $1 }
    variables["HOME"] = setup["HOME"] ?? home
    variables["PATH"] = (variables["PATH"] ?? usualPath) + ":\(tools)/bin"
    return chooseShell + "\n" + exports(variables)
  }

  /// A shell cannot set a name such as `discovery.type`, so those are left out. `command` keeps a read-only name such as
  /// `UID` from ending the shell.
  static func exports(_ variables: [String: String]) -> String {
    let valid = variables.filter { $0.key.wholeMatch(of: /[A-Za-z_][A-Za-z0-9_]*/) != nil }
    let lines = valid.sorted { $0.key < $1.key }.map { "command export \($0.key)=\($0.value.shellWord) 2> /dev/null\n" }
    return lines.joined()
  }
}
