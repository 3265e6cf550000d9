import NodeCrypto

/// Passing wallet keys on to the identity that takes over, so that it can move their money.
extension WalletKey {

  /// The key in a sealed box that only the identity `node` can open; nil if `node` is not a public key.
  public func sealed(for node: NodeID) -> [UInt8]? { SealedBox.seal(secret, for: node) }

  /// Opens a sealed key; nil if it is damaged or was sealed for another identity.
  public convenience init?(sealed box: [UInt8], for identity: Identity) {
    guard let secret = SealedBox.open(box, with: identity) else { return nil }
    self.init(secret: secret)
  }
}
