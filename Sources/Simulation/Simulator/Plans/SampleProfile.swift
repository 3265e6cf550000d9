import Gossip
import NodeCore
import NodeCrypto
import Profiles

extension Profile {
  /// The profile of a typical provider behind NAT: one class, one image and three relays. Versions differ in their disk.
  public static func sample(version: UInt32) -> Profile {
    var machine = MachineProfile(gpuClass: "h100-sxm-80g")
    machine.largestMachineGPUs = 8
    machine.millicoresPerGPU = 13_500
    machine.memoryMiBPerGPU = 250_000
    machine.diskMiBPerGPU = 900_000 + version
    machine.downloadMbps = 10_000
    machine.uploadMbps = 10_000
    machine.driver = "580.95.05"
    machine.cuda = "13.0"
    machine.images = ["library/python:3.12-bookworm"]
    machine.measured = [.cores, .memory, .disk, .driver, .cuda]
    var profile = Profile()
    profile.machines = [machine]
    profile.terms = ProfileTerms(
      requiresCover: true, creditMicros: 5_000_000, earlyEnd: .timeUsed, paymentKinds: [.token, .bank])
    profile.reach.relays = (1...3).map { number in
      NodeAddress(node: Blake2b.hash([number]), address: PeerAddress(host: "203.0.113.10\(number)", port: 47_100))
    }
    return profile
  }
}

extension VirtualNode {
  /// Makes the node publish a version of the sample profile.
  public func describe(version: UInt32) { post(.changeProfile { $0 = .sample(version: version) }) }
}
