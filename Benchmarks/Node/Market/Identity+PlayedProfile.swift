import Gossip
import Market
import NodeCrypto
import Wire

extension Identity {
  /// The encoded bulletin with a profile like that of a provider behind NAT, who is reached through `relay`.
  func playedProfile(at time: Timestamp, relay: NodeAddress, genesis: Genesis) -> [UInt8] {
    var machine = WireMachineProfile()
    machine.gpuClass = genesis.gpuClass(at: Listing.gpuClass).id
    machine.largestMachineGpus = 8
    machine.millicoresPerGpu = 16_000
    machine.memoryMibPerGpu = 128 << 10
    machine.diskMibPerGpu = 1 << 20
    machine.downloadMbps = 1000
    machine.uploadMbps = 1000
    machine.driver = "570.86.15"
    machine.cuda = "12.8"
    var reach = WirePeerAddress()
    reach.node = .init(relay.node.bytes)
    reach.host = relay.address.host
    reach.port = UInt32(relay.address.port)
    var profile = WireProfile()
    profile.timeMs = time.wire
    profile.machines = [machine]
    profile.relays = [reach]
    let statement = profile.encoded()
    var bulletin = WireBulletin()
    bulletin.profile.statement = .init(statement)
    bulletin.profile.author = .init(nodeID.bytes)
    bulletin.profile.signature = .init(sign(statement, domain: .profile, network: genesis.networkID).bytes)
    return bulletin.encoded()
  }
}
