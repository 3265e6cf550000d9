import Market
import NodeCrypto

/// Files on a machine that its workspace does not save.
public struct LeftOutDocument: Codable, Hashable, Sendable {
  /// What a workspace saves only if its owner asks for that.
  public enum Kind: String, OpenEnum {
    /// Models and packages in the caches of well-known tools.
    case downloads
    /// Keys, tokens and `.env` files. They are always saved, so asking for them sends them to later machines.
    case logins
    /// What `/workspace/.p2pnodeignore` lists.
    case ignored
    case trash, unknown
  }

  /// What the files are.
  public var kind: Kind
  /// Their size.
  public var bytes: Int64
  /// Where they are, relative to `/workspace`. A path can have wildcards.
  public var paths: [String]

  /// Files of one kind.
  public init(_ kind: Kind, bytes: Int64, paths: [String]) {
    self.kind = kind
    self.bytes = bytes
    self.paths = paths
  }
}

extension WorkspaceDocument {
  private static let mostNamedPaths: Int = 6

  /// Sentences that say what is not saved, and how to change that; nil if there is nothing of that kind.
  public var leftOutText: String? {
    guard let leftOut, !leftOut.isEmpty else { return nil }
    let parts = leftOut.map { files in
      let more = files.paths.count > Self.mostNamedPaths ? ["and \(files.paths.count - Self.mostNamedPaths) more"] : []
      let paths = (files.paths.prefix(Self.mostNamedPaths) + more).joined(separator: ", ")
      return "\(files.kind.rawValue) (\(byteCount(files.bytes)) in \(paths))"
    }
    let fetched = downloads == nil ? "" : "The next machine fetches those that have a link by itself. "
    let chosen = alsoSaves ?? []
    let kinds = LeftOutDocument.Kind.knownCases.filter { chosen.contains($0) || leftOut.map(\.kind).contains($0) }
    let command = "p2pnode workspace \(name) --save \(kinds.map(\.rawValue).joined(separator: ","))"
    let isChosen = leftOut.allSatisfy { chosen.contains($0.kind) }
    let remedy =
      switch (isChosen, state == .stopped) {
      case (true, false): "The next save takes that too."
      case (false, false): "To save that too: \(command)"
      case (true, true): "To save that, resume the workspace while its provider still has the disk."
      case (false, true): "To save that too, resume it on its kept disk after: \(command)"
      }
    return "Not saved: \(parts.joined(separator: "; ")). \(chosen.contains(.downloads) ? "" : fetched)\(remedy)"
  }
}

/// What a workspace brings to a new machine.
package struct Resumption: Hashable, Sendable {
  /// A disk that a provider may still have.
  package struct Disk: Hashable, Sendable {
    package let provider: NodeID
    package let gpus: Int64
    package let keptUntilMs: Timestamp
    /// Whether the workspace was last saved from it.
    package let isCurrent: Bool

    package init(of lease: LeaseDocument, keptUntilMs: Timestamp, isCurrent: Bool) {
      provider = lease.counterparty
      gpus = lease.gpus
      self.keptUntilMs = keptUntilMs
      self.isCurrent = isCurrent
    }
  }

  /// The downloads that were left out, and that a new machine will probably fetch again.
  package var downloadBytes: Int64 = 0
  /// The speed of the renter's line in the workspace's last large transfer; nil without one.
  package var bytesPerSecond: Int64?
  package var disks: [Disk] = []

  package init() {}
}
