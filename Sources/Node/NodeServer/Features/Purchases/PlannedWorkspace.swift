import Market
import NodeAPI
import NodeFiles

/// What a workspace means for the plans of a rental.
struct PlannedWorkspace: Sendable {
  let document: WorkspaceDocument
  let resumption: Resumption

  /// - Parameter leases: this node's, of which some may have left a disk with their providers.
  init(_ folder: WorkspaceFolder, document: WorkspaceDocument, leases: [LeaseDocument]) throws {
    self.document = document
    var resumption = Resumption()
    resumption.downloadBytes = document.leftOut?.first { $0.kind == .downloads }?.bytes ?? 0
    resumption.bytesPerSecond = try folder.mirror.record().bytesPerSecond
    try resumption.addDisks(of: leases, current: document.lease, key: folder.diskKey)
    self.resumption = resumption
  }

  /// What will not be saved.
  var note: String? {
    if let known = document.leftOutText { return known }
    let kinds = LeftOutDocument.Kind.knownCases.filter { document.alsoSaves?.contains($0) != true }.map(\.rawValue)
    guard !kinds.isEmpty else { return nil }
    return "The workspace does not save \(kinds.joined(separator: ", ")) or the image's own files."
  }
}
