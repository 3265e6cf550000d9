import Programs

/// Why files were not sent or fetched.
package enum TransferError: Error, Equatable, CustomStringConvertible {
  /// The machine no longer has what was restored to it.
  case emptied
  case machineFull
  case noRoom
  case exceededLimit
  case failed(String)

  init(_ failure: Program.Failure) {
    if let own = [Self.noRoom, .exceededLimit].first(where: { $0.description == failure.reason }) {
      self = own
    } else if failure.errorOutput.contains(RemoteFolder.missingMarker) {
      self = .emptied
    } else {
      self = .failed(failure.status == nil ? failure.reason : failure.firstMessage)
    }
  }

  package var description: String {
    switch self {
    case .emptied: "the machine has lost the restored files"
    case .machineFull: "the files do not fit on the machine's disk"
    case .noRoom: "this computer has no room for the files"
    case .exceededLimit: "the machine sent more than it had listed, and more than the limit allows"
    case .failed(let reason): reason
    }
  }
}

extension Program.Failure {
  /// rsync's last line only names its exit status. The cause comes first, and is trimmed to fit into a sentence.
  package var firstMessage: String {
    // ssh says this when its proxy ends without a connection, and the proxy's own reason is not always there.
    guard !errorOutput.hasPrefix("kex_exchange_identification") else { return "the machine does not answer" }
    guard let line = errorOutput.split(whereSeparator: \.isNewline).first else { return reason }
    return String(line.prefix(300)).replacing(/^error: |\.$/, with: "")
  }
}
