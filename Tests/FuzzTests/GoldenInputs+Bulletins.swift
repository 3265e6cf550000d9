import Foundation
import FuzzTargets
import Gossip
import Leases
import Market
import NodeCrypto
import Profiles
import ProviderTerms
import Records
import Settlement
import Wire

extension GoldenInputs {
  /// A profile with every part, and the proof of a broken lease.
  static func bulletins() -> [String: [UInt8]] {
    let network = FuzzMarket.genesis.networkID
    var machine = MachineProfile(gpuClass: "h100-sxm-80g")
    machine.millicoresPerGPU = 12_000
    machine.driver = "570.86.15"
    machine.cuda = "12.8"
    machine.images = ["library/python:3.12"]
    machine.measured = [.cores, .driver]
    let address = PeerAddress(host: "192.0.2.7", port: 47_100)
    var profile = Profile()
    profile.time = FuzzMarket.start
    profile.machines = [machine]
    profile.terms = ProfileTerms(requiresCover: true, creditMicros: 1, earlyEnd: .timeUsed, paymentKinds: [.bank])
    profile.reach = Reach(addresses: [address], relays: [NodeAddress(node: FuzzMarket.buyer.nodeID, address: address)])

    let sale = LedgerCheck.trade.sale
    let end = End(trade: sale.trade, time: sale.terms.start, reason: .notPrepared, fault: .provider, note: "no GPU")
    let claim = SignedEnd(end, by: FuzzMarket.provider, as: .provider, network: network)
    var record = LeaseRecord()
    record.insert(claim.countersigned(by: FuzzMarket.buyer, as: .renter, network: network))
    return [
      "profile": profile.signed(by: FuzzMarket.provider, network: network).bulletin.bytes,
      "broken-lease": record.agreedEnd.flatMap({ BrokenLease($0, of: sale.terms) })?.bulletin.bytes ?? [],
    ]
  }

  /// An exchange with every kind of message about bulletins.
  static func bulletinMessages() -> [WirePeerMessage] {
    let bulletins = bulletins().sorted { $0.key < $1.key }.map(\.value)
    let names = bulletins.map(Bulletin.name(of:))
    return [
      .with { $0.bulletins.announcement.values = names },
      .with { $0.bulletins.answer.bulletins = bulletins.map { Data($0) } },
      .with { $0.bulletins.digest = 1 },
      .with { $0.bulletins.sums.values = Array(0..<64) },
      .with { $0.bulletins.search = Data(FuzzMarket.provider.nodeID.bytes) },
      .with { $0.bulletins.request.values = names },
    ]
  }
}
