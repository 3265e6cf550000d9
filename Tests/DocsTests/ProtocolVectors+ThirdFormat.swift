import Gossip
import Market
import NodeCrypto
import Profiles
import Settlement

extension ProtocolVectors {
  var thirdFormat: [String: String] {
    let network = genesis.networkID
    let later = BulletinExtension(time: Self.start, kind: 7, content: [1, 2, 3])
    let bulletins = [
      "heartbeat": Heartbeat(time: Self.start, sequence: 1).signed(by: provider, network: network).bulletin,
      "goodbye": Heartbeat.goodbye(at: Self.start + 1000).signed(by: provider, network: network).bulletin,
      "bulletin_extension": later.signed(by: provider, network: network).bulletin,
    ]
    return bulletins.mapValues { Hex.encode($0.bytes) }
  }
}
