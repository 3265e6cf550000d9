/// Why a mirror was not restored or saved. Its files are as they were.
package enum MirrorError: Error, Equatable, CustomStringConvertible {
  /// The machine no longer has what was restored to it.
  case emptied
  /// The files do not fit on the machine.
  case machineFull
  case failed(String)

  package var description: String {
    switch self {
    case .emptied: "the machine has lost the restored files"
    case .machineFull: "the files do not fit on the machine's disk"
    case .failed(let reason): reason
    }
  }
}
