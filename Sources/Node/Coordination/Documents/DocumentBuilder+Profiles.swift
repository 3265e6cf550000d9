import Gossip
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Profiles

/// The profiles that one ``DocumentBuilder`` has decoded. The core keeps only their bytes, and a provider may have
/// thousands of offers.
final class DecodedProfiles {
  fileprivate var byNode: [NodeID: Profile?] = [:]
}

/// What providers' profiles state.
extension DocumentBuilder {
  /// What comes with some GPUs of a provider; nil if no profile states it.
  package func machine(of provider: NodeID, gpuClass: GPUClassIndex, gpus: Int32) -> MachineDocument? {
    profile(of: provider)?.machine(of: genesis.gpuClass(at: gpuClass).id).map { MachineDocument($0, gpus: gpus) }
  }

  /// A provider's terms; nil if no profile states them.
  package func terms(of provider: NodeID) -> ProviderTermsDocument? {
    profile(of: provider)?.terms.map { ProviderTermsDocument($0) }
  }

  /// A node's whole profile.
  package func profileDocument(of node: NodeID) -> ProfileDocument {
    var document = ProfileDocument(node: node.hex, own: node == core.own)
    guard let profile = profile(of: node) else { return document }
    document.signedMs = profile.time.milliseconds
    document.machines = profile.machines.map { .init(gpuClass: $0.gpuClass, machine: MachineDocument($0, gpus: 1)) }
    document.terms = terms(of: node)
    document.name = profile.name
    document.claims = profile.claims?.count
    document.promisedBasisPoints = profile.claims?.promisedBasisPoints
    if profile.interruptions != .init() { document.interruptions = profile.interruptions.count }
    document.addresses = profile.reach.addresses.map(\.description)
    document.relays = profile.reach.relays.map(\.node.hex)
    return document
  }

  func profile(of node: NodeID) -> Profile? {
    if let decoded = profiles.byNode[node] { return decoded }
    let profile = core.profile(of: node)?.profile
    profiles.byNode[node] = .some(profile)
    return profile
  }
}
