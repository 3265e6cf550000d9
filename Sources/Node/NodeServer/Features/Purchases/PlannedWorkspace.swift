import NodeAPI
import NodeFiles
import WorkerProtocol

/// What a workspace means for the plans of a rental.
struct PlannedWorkspace: Sendable {
  let document: WorkspaceDocument
  let resumption: Resumption
  private let secrets: [String]

  /// - Parameter leases: this node's, of which some may have left a disk with their providers.
  init(_ folder: WorkspaceFolder, document: WorkspaceDocument, leases: [LeaseDocument]) throws {
    self.document = document
    var resumption = Resumption()
    resumption.downloadBytes = document.leftOut?.first { $0.kind == .downloads }?.bytes ?? 0
    let record = try folder.mirror.record()
    secrets = record.secrets ?? []
    resumption.bytesPerSecond = record.bytesPerSecond
    try resumption.addDisks(of: leases, current: document.lease, key: folder.diskKey)
    self.resumption = resumption
  }

  /// What will not be saved, and what becomes of its secrets.
  var notes: [String] { [document.leftOutText ?? unsavedNote, modelsNote, secretsNote].compactMap(\.self) }

  /// A workspace stores no token, and a model that is refused shows only in the machine's log.
  func tokenNotes(given environment: [String: String]) -> [String] {
    guard !alsoSaved.contains(.downloads) else { return [] }
    let sites = Set((document.downloads ?? []).compactMap { try? DownloadLink($0.url).site })
    return DownloadLink.Site.allCases.filter { sites.contains($0) && environment[$0.tokenVariable] == nil }.map {
      "If its downloads from \($0.host) needed a token, add: --env \($0.tokenVariable)"
    }
  }

  private var modelsNote: String? {
    guard document.savedMs == nil else { return nil }
    return "To keep a model off your own line, fetch it with: p2pnode lease \(document.name) download LINK"
  }

  private var alsoSaved: [LeftOutDocument.Kind] { document.alsoSaves ?? [] }

  private var unsavedNote: String? {
    let kinds = [LeftOutDocument.Kind.downloads, .trash].filter { !alsoSaved.contains($0) }.map(\.rawValue)
    guard !kinds.isEmpty else { return nil }
    return "The workspace does not save \(kinds.joined(separator: ", ")) or the image's own files."
  }

  private var secretsNote: String? {
    guard !secrets.isEmpty else { return nil }
    let names = secrets.namedSecrets
    guard !alsoSaved.contains(.logins) else { return "The provider gets the workspace's secrets: \(names)." }
    let kinds = (alsoSaved + [.logins]).map(\.rawValue).joined(separator: ",")
    return "These secrets are not sent to the machine: \(names). To send them: "
      + "p2pnode workspace \(document.name) --save \(kinds)"
  }
}
