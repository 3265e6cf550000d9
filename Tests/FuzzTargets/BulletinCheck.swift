import Gossip
import Market
import Profiles

/// An input is an encoded bulletin, as a peer sends it.
///
/// An accepted bulletin is passed on as the same bytes, and no text of a profile has a space, a quote or a control
/// character with which it could pass for another column or argument.
enum BulletinCheck {
  static func run(_ input: [UInt8]) throws(BrokenProperty) -> FuzzTarget.Verdict {
    guard let content = try? BulletinContent(decoding: input) else { return .refused }
    try require(content.bulletin.bytes == input, "a bulletin is passed on as other bytes than it came in")
    _ = Bulletin.verifying(input, network: FuzzMarket.genesis.networkID)
    guard case .profile(let signed) = content else { return .accepted }
    let profile = signed.profile
    try require((try? Profile(decoding: profile.encoded())) == profile, "a profile changes when it is written again")
    let hosts = (profile.reach.addresses + profile.reach.relays.map(\.address)).map(\.host)
    let names = profile.machines.flatMap { [$0.gpuClass, $0.driver ?? "", $0.cuda ?? ""] + $0.images }
    for text in hosts + names {
      try require(text.utf8.allSatisfy { (0x25...0x7A).contains($0) && $0 != 0x27 }, "a profile has unsafe text")
    }
    return .accepted
  }
}
