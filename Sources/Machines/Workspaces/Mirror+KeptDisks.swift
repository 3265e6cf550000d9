import Files
import Foundation
import Programs

/// A provider may keep a machine's disk, and give it to a later rental. The mirror remembers which files each machine had
/// at its end, so that it can tell what has been deleted since. Asking the machine would not do, because it also shows its
/// image's files and those that are never saved.
extension Mirror {
  /// More rentals than end in the days for which disks are kept.
  private static let rememberedMachines: Int = 32

  var listsFolder: String { records + "/ended" }

  /// Notes that the present files include all that a machine will ever write.
  ///
  /// - Parameter marker: the name of its marker.
  package func noteLastSave(ofMachine marker: String) async throws {
    try await locked(LOCK_EX) {
      try Folder.create(listsFolder)
      let script = #"cd "$0" && find . -mindepth 1 -printf '%P\0' | LC_ALL=C sort -z > "$1.new" && mv "$1.new" "$1""#
      _ = try await BackgroundProgram.run(["sh", "-c", script, files, "\(listsFolder)/\(marker)"])
      var record = try record()
      let ended = Array(
        ((record.endedMachines ?? []).filter { $0 != marker } + [marker]).suffix(Self.rememberedMachines))
      record.endedMachines = ended
      // The next rental's plan names them.
      record.secrets = try await findSecrets()
      try recordFile.save(record)
      for name in try Folder.names(in: listsFolder) where !ended.contains(name) {
        try WholeFile.remove("\(listsFolder)/\(name)")
      }
    }
  }

  /// Whether all of a machine's work has been saved. The record goes into backups with the files, and the lists do not.
  package func hasLastSave(ofMachine marker: String) -> Bool {
    let isIntact = access(files, R_OK) == 0 && access("\(listsFolder)/\(marker)", R_OK) == 0
    return isIntact && (try? record().endedMachines?.contains(marker)) == true
  }

  /// Removes from a kept disk what the mirror has lost since that disk's last save.
  ///
  /// - Parameter marker: one for which ``hasLastSave(ofMachine:)`` holds.
  package func removeDeletedFiles(from remote: RemoteFolder, sinceMachine marker: String) async throws {
    // Children come before their folders, and a folder stays if it has files that were never saved.
    let removal = """
      PATH=$PATH:/usr/bin:/bin; cd \(remote.path) && \
      xargs -0 -r sh -c 'for f; do rm -f -- "$f" 2> /dev/null || rmdir -- "$f" 2> /dev/null; done; true' sh
      """
    let script = """
      export LC_ALL=C; list=$1; shift
      cd "$0" && find . -mindepth 1 -printf '%P\\0' | sort -z > "$list.present" || exit
      comm -z -23 "$list" "$list.present" | sort -rz > "$list.deleted" || exit
      [ ! -s "$list.deleted" ] || "$@" < "$list.deleted"
      """
    try await locked(LOCK_EX) {
      try prepareFiles()
      let words = ["sh", "-c", script, files, "\(listsFolder)/\(marker)"] + remote.words(running: removal)
      do throws(Program.Failure) { _ = try await BackgroundProgram.run(words) } catch {
        throw TransferError.failed(error.firstMessage)
      }
    }
  }
}
