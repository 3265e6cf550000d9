/// How a container runs its lease's start command. Workers of every version do that alike.
public enum StartCommand {
  /// Where the container sees the lease's own files.
  public static let folder: String = "/run/p2pnode/lease"
  /// Where it sees the worker's programs.
  public static let tools: String = "/run/p2pnode/tools"
  /// Where a program in the container writes to the lease's log.
  public static let log: String = "/proc/1/fd/2"
  /// What the log gets after the command, followed by its exit status and a bracket.
  public static let endMark: String = "[the start command has ended with status "

  /// The line that follows what an earlier run has written.
  public static let restartMark: String = "[the start command is being restarted]"
  /// The renter's node adds this one.
  public static let newContainerMark: String = "[the container has restarted]"

  /// Runs the command, and notes its end.
  public static let run: String = """
    "$SHELL" -c '. \(folder)/profile; . \(folder)/command'
    echo "\(endMark)$?]"
    """

  /// Stops what is left of the command, and runs it again. A new container would lack what the renter has installed.
  ///
  /// The command's processes write to the log, or share a process group with one that does. The ssh server writes there
  /// too, and is told apart by the loader in its command line: under gVisor, its `exe` cannot be examined.
  public static let restart: String = """
    log=\(log)
    echo "\(restartMark)" >> $log || exit
    group_of() { read -r line < "$1/stat" && set -- ${line##*) } && [ "$1" != Z ] && echo "$3"; } 2> /dev/null
    writes_log() { [ "$1/fd/1" -ef $log ] || [ "$1/fd/2" -ef $log ]; }
    is_server() { [ "$1" = /proc/1 ] || { words=; read -r words < "$1/cmdline"; [ "${words#\(tools)/ld.so}" != "$words" ]; } 2> /dev/null; }
    own=$(group_of /proc/$$)
    groups=' '
    for process in /proc/[0-9]*; do
      is_server "$process" || ! writes_log "$process" || groups="$groups$(group_of "$process") "
    done
    remaining() {
      for process in /proc/[0-9]*; do
        ! is_server "$process" && group=$(group_of "$process") || continue
        case $groups in *" $group "*) [ "$group" = "$own" ] && ! writes_log "$process" || echo "${process#/proc/}" ;; esac
      done
    }
    kill $(remaining) 2> /dev/null
    seconds=0
    while [ -n "$(remaining)" ] && [ $seconds -lt 20 ]; do
      PATH=$PATH:/usr/bin:/bin sleep 1
      seconds=$((seconds + 1))
      [ $seconds -lt 10 ] || kill -9 $(remaining) 2> /dev/null
    done
    (
      trap '' HUP
      \(run)
    ) < /dev/null >> $log 2>&1 &
    """
}
