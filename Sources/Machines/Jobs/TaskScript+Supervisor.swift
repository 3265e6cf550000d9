import Market
import WorkerProtocol

/// The script that runs beside a task: it stops the task at its deadline or at the notice of an interruption, copies
/// buckets, and records the exit status.
extension TaskScript {
  /// The seconds between two uploads to a bucket that the machine writes itself.
  private static let uploadSeconds = 60

  /// The watcher's exit status when it has stopped the task because another machine has failed.
  private static let cancelledStatus = 3

  /// The task gets a session of its own, so that `kill 0` does not reach this script and a prompt on `/dev/tty` fails
  /// instead of waiting. The watcher ignores SIGTERM once it has begun to stop the task, so its exit status tells
  /// whether it has, and why.
  var supervisor: String {
    """
    \(watcher)
    \(bucketCommands)
    \(keyRestoration)
    \(group.map { "\($0.definitions)\n\($0.joining)\nrestore_keys 2> /dev/null" } ?? "")
    watch_deadline 2> /dev/null &
    watcher=$!
    run_task() (\(TaskPlaces.tagVariable)=\(places.attempt) exec $(command -v setsid) sh \(control)/task 2>&1)
    download_buckets && run_task 2> /dev/null
    status=$?
    kill $watcher $uploader 2> /dev/null
    wait $watcher 2> /dev/null
    case $? in
      0) status=interrupted ;;
      \(Self.cancelledStatus)) status=cancelled ;;
      *) [ $status = 0 ] || \(group?.announceFailure ?? "true") ;;
    esac
    restore_keys 2> /dev/null
    upload_buckets || [ $status != 0 ] || status=1
    for folder in \(memory) \(control); do
      mkdir -p "$folder" && echo $status > "$folder/status"
    done 2> /dev/null
    """
  }

  /// SIGTERM goes to the task's shells and to the programs that they have started. A program's own children get it only
  /// once it has exited: PyTorch, for one, aborts a checkpoint when a worker of its data loader dies. The later stages
  /// of a pipeline wait in the same way, since the program before them still writes.
  private var watcher: String {
    """
    processes() { grep -ls \(TaskPlaces.tagVariable)=\(places.attempt) /proc/[0-9]*/environ | cut -d / -f 3 | tr '\\n' ' '; }
    program() { basename "$(readlink "/proc/$1/exe")"; }
    has_program_as_parent() {
      parent=$(sed -n 's/^PPid:.//p' "/proc/$1/status")
      case " $running" in *" $parent "*) ;; *) return 1 ;; esac
      case $(program "$parent") in sh | bash | dash | zsh | busybox) return 1 ;; esac
    }
    reads_from_task() {
      input=$(readlink "/proc/$1/fd/0")
      case $input in pipe:*) ;; *) return 1 ;; esac
      for writer in $running; do
        case "$(readlink "/proc/$writer/fd/1") $(readlink "/proc/$writer/fd/2")" in *"$input"*) return 0 ;; esac
      done
      return 1
    }
    grace() {
      if [ -e \(NoticeFile.interrupted.path) ]; then echo \(noticeGraceMs.seconds); else echo \(task.graceMs.seconds); fi
    }
    watch_deadline() {
      deadline= cause=0
      until [ -n "$deadline" ] && [ "$(date +%s)" -ge "$deadline" ]; do
        ! \(group?.hasFailed ?? "false") || { cause=\(Self.cancelledStatus); break; }
        sleep 1
        \(stopsAtNotice ? "[ ! -e \(NoticeFile.interrupted.path) ] || break" : "")
        restore_keys
        ! read -r written < \(memory)/deadline || deadline=$written
      done
      trap '' TERM
      signalled=$(date +%s)
      waiting=$(processes)
      while running=$(processes); [ -n "$running" ] && [ "$(date +%s)" -le $((signalled + $(grace))) ]; do
        due= later=
        for pid in $waiting; do
          if has_program_as_parent $pid || reads_from_task $pid; then later="$later $pid"; else due="$due $pid"; fi
        done
        waiting=$later
        [ -z "$due" ] || kill -TERM $due
        sleep 0.5
      done
      if [ -n "$running" ]; then
        kill -KILL $running
        echo "[the task was killed $(grace)s after SIGTERM, so its last checkpoint may be incomplete; see --grace]"
      fi
      return $cause
    }
    """
  }

  private var noticeGraceMs: TimeSpan { noticeMs.map(task.graceMs(inNotice:)) ?? task.graceMs }

  /// A task that cleans up its home directory would lock the renter out of its outputs.
  private var keyRestoration: String {
    let folder = "\(places.workspace)/.ssh".shellWord
    return """
      restore_keys() {
        [ -s \(folder)/authorized_keys ] || { mkdir -p -m 700 \(folder) && cp /run/p2pnode/lease/keys \(folder)/authorized_keys; }
        \(group?.authorization ?? "")
      }
      """
  }

  /// For the buckets that the machine reaches itself. rclone finds the credentials in the task's variables.
  private var bucketCommands: String {
    let direct = (task.buckets ?? []).filter(\.isDirect)
    func commands(_ buckets: [Bucket], _ arguments: (_ remote: String, _ folder: String) -> String) -> String {
      let lines = buckets.map { "copy " + arguments($0.location.shellWord, places.folder(of: $0).shellWord) }
      return (["true"] + lines).joined(separator: " && ")
    }
    let download = commands(direct.filter { $0.bytes > 0 }) { "\($0) \($1)" }
    let written = direct.filter(\.isWritable)
    let repeated =
      "while sleep \(Self.uploadSeconds); do upload_buckets --min-age \(Bucket.settlingSeconds)s; done & uploader=$!"
    return """
      exports=$(cat \(control)/variables)
      uploader=
      copy() { (eval "$exports"; PATH=$PATH:\(control)/bin; exec rclone copyto --quiet "$@"); }
      upload_buckets() { \(commands(written) { "\"$@\" \($1) \($0)" }); }
      download_buckets() { \(download) || return; \(written.isEmpty ? "true" : repeated); }
      """
  }
}
