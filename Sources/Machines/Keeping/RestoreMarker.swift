import NodeCrypto
import WorkerProtocol

/// The files by which a machine shows that a rental's workspace has been restored to it. Either of them will do.
package struct RestoreMarker: Sendable {
  private static let gateComment = "# p2pnode: wait for the workspace"

  /// Matches the name of every rental's marker.
  package static let pattern: String = KeptDisk.restoreMarkerPrefix + "*"

  package let name: String
  /// This one outlives the container, and can be seen after the lease's end.
  package let path: String
  /// This one survives whatever the renter does to `/workspace`.
  package let sparePath: String

  /// - Parameter rental: the id of the rental's first lease.
  package init(rental: TradeID) {
    name = KeptDisk.restoreMarkerPrefix + rental.short(16)
    path = "/workspace/\(name)"
    sparePath = "/\(name)"
  }

  /// A start command that waits for the files, and fetches the downloads. The wait is part of the command, so it works with every provider.
  package func gated(_ command: String) -> String {
    let wait = "until [ -e \(path) ] || [ -e \(sparePath) ]; do PATH=$PATH:/usr/bin:/bin sleep 1; done"
    let fetch = "[ ! -f \(DownloadRecords.restoreScript) ] || /bin/sh \(DownloadRecords.restoreScript)"
    return "\(wait); \(fetch) \(Self.gateComment)\n\(command)"
  }

  /// A start command as the renter has written it.
  package static func ungated(_ command: String) -> String {
    let firstLine = command.utf8.prefix { $0 != UInt8(ascii: "\n") }
    guard Substring(firstLine).hasSuffix(gateComment) else { return command }
    return String(Substring(command.utf8.dropFirst(firstLine.count + 1)))
  }
}
