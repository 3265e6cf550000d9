import NodeAPI

/// The files that a lease's container reads at its start. They run inside of it, with the image's own shell.
enum ContainerFiles {
  /// Where the container sees the worker's programs.
  static let tools = "/run/p2pnode/tools"
  /// Where it sees the lease's own files.
  static let folder = "/run/p2pnode/lease"
  /// Where it sees a description of each stand-in GPU.
  static let standIns = "/run/p2pnode/gpus"
  /// The port of the ssh server, on the container's loopback address.
  static let port: UInt16 = 2222

  /// The command line of one of the worker's programs.
  static func tool(_ name: String) -> [String] {
    ["\(tools)/ld.so", "--library-path", "\(tools)/lib", "\(tools)/\(name)"]
  }

  /// The commands that let the setup's keys in, and no others.
  static let letKeysIn = "rm -rf /workspace/.ssh/authorized_keys; cat \(folder)/keys > /workspace/.ssh/authorized_keys"

  /// The first process of the container: it starts the start command, and becomes the ssh server, which also collects
  /// processes that lost their parent. Its output is the lease's log.
  ///
  /// The server looks in `/etc/passwd` for root's home and shell, so root's line is written anew.
  static let start = """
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
    \(letKeysIn)
    [ ! -f \(folder)/notice ] || cat \(folder)/notice
    if [ -f \(folder)/command ]; then
      (
        . \(folder)/environment
        cd /workspace
        "$SHELL" \(folder)/command
        echo "[the start command has ended with status $?]"
      ) < /dev/null &
    fi
    exec \(tools)/ld.so --library-path \(tools)/lib \(tools)/dropbear \\
      -F -E -m -s -W 4194304 -P \(folder)/none -r \(folder)/host-key -c \(folder)/shell -p 127.0.0.1:\(port) \\
      < /dev/null > /dev/null 2>&1

    """

  /// What the ssh server runs for each shell, command and copy. The environment is the same in all of them and in the
  /// start command, which no login shell guarantees.
  static let shell = """
    #!/bin/sh
    words=$SSH_ORIGINAL_COMMAND
    unset SSH_ORIGINAL_COMMAND
    . \(folder)/environment
    cd /workspace
    case $words in
      */sftp-server) exec \(tools)/ld.so --library-path \(tools)/lib \(tools)/sftp-server ;;
      '')
        [ ! -f \(folder)/notice ] || cat \(folder)/notice
        exec "$SHELL"
        ;;
      *) exec "$SHELL" -c "$words" ;;
    esac

    """

  /// A script that sets the variables of the image and then those of the setup.
  static func environment(image: [String: String], setup: [String: String]) -> String {
    var variables = image.merging(setup) { $1 }
    variables["HOME"] = setup["HOME"] ?? "/workspace"
    variables["PATH"] =
      (variables["PATH"] ?? "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin") + ":\(tools)/bin"
    let lines = variables.sorted { $0.key < $1.key }.map { "export \($0.key)=\($0.value.shellWord)\n" }
    let shell = "SHELL=/bin/sh\n[ ! -x /bin/bash ] || SHELL=/bin/bash\nexport SHELL\n"
    return shell + lines.joined()
  }
}
