import Gossip

extension Bulletin {
  /// The profile in it; nil for another kind of bulletin. The signature is not verified again.
  public var signedProfile: SignedProfile? {
    guard case .profile(let signed)? = try? BulletinContent(decoding: bytes) else { return nil }
    return signed
  }
}
