import Market

/// Makes the machines of a group one job, without the renter: they know each other's names, can log in to each other,
/// start `run` together and end together.
///
/// A machine announces a milestone by copying an empty file to all others. That uses an rsync daemon, because every job's
/// machine has rsync, and because many tasks rewrite their ssh settings.
struct GroupScript {
  enum Milestone: String {
    case ready, done, failed
  }

  private static let port = 46_580
  /// How often a failure is sent to a machine that does not answer. It may be gone.
  private static let failureAttempts = 20

  let group: MachineGroup
  let places: TaskPlaces

  private var control: String { places.control.shellWord }
  private var milestones: String { places.milestones.shellWord }

  /// The files for ``TaskPlaces/control``, by name.
  var files: [String: String] {
    ["group": functions, "group-key": group.privateKey, "group-key.pub": group.publicKey, "group-ssh": sshSettings]
  }

  /// The command that waits until all machines have reached a milestone.
  func meet(at milestone: Milestone) -> String { "meet \(milestone.rawValue)" }

  /// The command that makes the other machines stop.
  var announceFailure: String { "announce \(Milestone.failed.rawValue) \(Self.failureAttempts)" }

  /// The command that succeeds once a machine has failed.
  var hasFailed: String { "ls \(milestones) | grep -q ^\(Milestone.failed.rawValue)-" }

  /// The command that defines the shell functions behind the others.
  var definitions: String { ". \(control)/group" }

  private var functions: String {
    let hosts = group.otherAddresses.map { ($0.contains(":") ? "[\($0)]" : $0).shellWord }.joined(separator: " ")
    let options = "--address=\(group.peers[group.rank].address) --contimeout=5 --timeout=10"
    return """
      announce() {
        mark=\(milestones)/$1-\(group.rank)
        : > "$mark"
        senders=
        for host in \(hosts); do
          (
            attempts=0
            until \(TaskPlaces.rsync) \(options) "$mark" "rsync://$host:\(Self.port)/\(places.attempt)/"; do
              attempts=$((attempts + 1))
              [ $attempts != "$2" ] || exit
              sleep 1
            done
          ) > /dev/null 2>&1 &
          senders="$senders $!"
        done
        wait $senders
      }
      meet() {
        announce $1 unlimited
        until [ "$(ls \(milestones) | grep -c ^$1-)" -ge \(group.peers.count) ]; do sleep 0.2; done
      }
      """
  }

  // MARK: Joining

  /// The commands that let the other machines reach this one. The servers run until the next task is prepared.
  var joining: String { [hostNames, milestoneServer, sshServer].joined(separator: "\n") }

  /// The command that lets the other machines in again after a task or the worker has replaced the keys.
  var authorization: String {
    let keys = "\(places.workspace)/.ssh/authorized_keys".shellWord
    return "grep -qsFf \(control)/group-key.pub \(keys) || cat \(control)/group-key.pub >> \(keys)"
  }

  private var serverTag: String { "\(TaskPlaces.tagVariable)=group-\(places.attempt)" }

  /// The file is a mount point, so it is rewritten in place.
  private var hostNames: String {
    let lines = group.peers.enumerated().map { "\($1.address) \($1.hostname) rank-\($0) # p2pnode".shellWord }
    let file = places.hostsFile.shellWord
    return """
      other_hosts=$(grep -sv '# p2pnode$' \(file))
      printf '%s\\n' "$other_hosts" \(lines.joined(separator: " ")) > \(file)
      """
  }

  private var milestoneServer: String {
    let settings = [
      "reverse lookup = no", "log file = /dev/null", "[\(places.attempt)]", "path = \(places.milestones)",
      "read only = no", "write only = yes", "use chroot = no",
      "hosts allow = \(group.peers.map(\.address).joined(separator: " "))",
    ]
    let file = "\(control)/group-rsync"
    return """
      mkdir -p \(milestones)
      printf '%s\\n' \(settings.map(\.shellWord).joined(separator: " ")) > \(file)
      [ "$(id -u)" != 0 ] || printf 'uid = 0\\ngid = 0\\n' >> \(file)
      \(serverTag) \(TaskPlaces.rsync) --daemon --no-detach --config=\(file) \\
        --address=\(group.peers[group.rank].address) --port=\(Self.port) < /dev/null &
      """
  }

  /// The worker's own server listens only on the loopback address, so this starts a second one.
  private var sshServer: String {
    let folder = "\(places.workspace)/.ssh".shellWord
    return """
      mkdir -p -m 700 \(folder)
      cp \(control)/group-ssh \(folder)/p2pnode-group
      grep -qs p2pnode-group \(folder)/config || {
        own_settings=$(cat \(folder)/config 2> /dev/null)
        printf 'Include p2pnode-group\\n%s\\n' "$own_settings" > \(folder)/config
      }
      chmod 600 \(folder)/config \(folder)/p2pnode-group
      tools=/run/p2pnode/tools lease=/run/p2pnode/lease
      [ ! -f $tools/dropbear ] || \(serverTag) $tools/ld.so --library-path $tools/lib $tools/dropbear \\
        -F -m -s -P $lease/none -r $lease/host-key -c $lease/shell -p 22 < /dev/null > /dev/null 2>&1 &
      """
  }

  /// Only the group's machines can reach these addresses, so a host key would prove nothing more.
  private var sshSettings: String {
    let names = group.peers.flatMap { [$0.address, $0.hostname] } + ["rank-*", "localhost"]
    return """
      Host \(names.joined(separator: " "))
        User root
        IdentityFile "\(places.control)/group-key"
        StrictHostKeyChecking no
        UserKnownHostsFile /dev/null
        LogLevel ERROR
      """
  }
}
