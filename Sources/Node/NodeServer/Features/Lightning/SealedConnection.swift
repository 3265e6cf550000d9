import NodeCrypto
import WalletConnect

/// A wallet's connection string as `config.yaml` holds it. Only the node's identity can decrypt it, so it is as safe as
/// the identity, and a backup of the key and the settings restores it.
struct SealedConnection: Equatable, Sendable {
  private static let prefix = "sealed:"

  /// During a key rotation there is one for each key, so that a crash at any point leaves one that can be opened.
  private let boxes: [[UInt8]]

  init(_ connection: String, for node: NodeID) {
    var bytes = Array(connection.utf8)
    self.init(SecretBytes(moving: &bytes), for: [node])
  }

  private init(_ secret: SecretBytes, for nodes: [NodeID]) {
    boxes = nodes.compactMap { SealedBox.seal(secret, for: $0) }
  }

  /// Reads the setting's value.
  init?(text: String) {
    let parts = text.trimmingPrefix(Self.prefix).split(separator: ".")
    boxes = parts.compactMap { Hex.decode($0) }
    guard text.hasPrefix(Self.prefix), !boxes.isEmpty, boxes.count == parts.count else { return nil }
  }

  var text: String { Self.prefix + boxes.map { Hex.encode($0) }.joined(separator: ".") }

  /// Nil if it is damaged, or belongs to another node.
  func open(with identity: Identity) -> WalletConnection? {
    secret(for: identity)?.withBytes { try? WalletConnection(String(decoding: $0, as: UTF8.self)) }
  }

  /// The same for an identity and the one that is about to replace it.
  func shared(by identity: Identity, with successor: NodeID) -> SealedConnection? {
    secret(for: identity).map { SealedConnection($0, for: [identity.nodeID, successor]) }
  }

  private func secret(for identity: Identity) -> SecretBytes? {
    boxes.lazy.compactMap { SealedBox.open($0, with: identity) }.first
  }
}
