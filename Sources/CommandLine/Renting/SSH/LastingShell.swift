import CommandSupport
import Market
import NodeCrypto

/// An interactive shell that outlives its connection, under `dtach` in the container.
struct LastingShell {
  /// What the container's ssh server runs for a login.
  private static let login = "/run/p2pnode/lease/shell"
  private static let sockets = "/tmp/.p2pnode-shells"
  /// dtach ends with a line of its own, "[EOF - dtach terminating]", and has no option against that.
  private static let erasingLastLine: String = #"\033[A\033[K"#

  /// What a new shell prints first.
  let greeting: String
  /// The name by which this process finds its shell again.
  private let name = Hex.encode(Sodium.randomBytes(count: 8))

  /// The words after the host.
  var arguments: [String] { ["-t", script] }

  /// The remote command. Without a shell of its own yet, the process takes over one that has been left behind:
  /// dtach makes a socket executable while somebody is attached to it.
  var script: String {
    let own = "\(Self.sockets)/\(name)"
    let start = "echo \(greeting.shellWord); exec \(Self.login)"
    return """
      command -v dtach > /dev/null && mkdir -p \(Self.sockets) || {
        echo 'On this machine, your programs end with the connection. Use nohup or tmux for long runs.'
        exec \(Self.login)
      }
      for socket in \(Self.sockets)/*; do
        [ -e \(own) ] || [ ! -S "$socket" ] || [ -L "$socket" ] || [ -x "$socket" ] || ln -sf "$socket" \(own)
      done
      dtach -A \(own) -E -z /bin/sh -c \(start.shellWord) && printf '\(Self.erasingLastLine)'
      """
  }

  /// dtach clears the screen, so what is on it is moved to the scrollback first.
  func scrollScreenAway() { try? Terminal.put(String(repeating: "\n", count: Terminal.size.rows - 1), to: .output) }
}
