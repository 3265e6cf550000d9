import Gossip
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook
import Profiles

/// The profiles that one ``DocumentBuilder`` has decoded. The core keeps only their bytes, and a provider may have
/// thousands of offers.
final class DecodedProfiles {
  fileprivate var byNode: [NodeID: Profile?] = [:]
}

/// What providers' profiles state.
extension DocumentBuilder {
  /// Only so many of the cheapest offers count for a median, because it is computed on the writer.
  private static let offersInMedian: Int = 1000

  /// What comes with some GPUs of a provider; nil if no profile states it.
  package func machine(of provider: NodeID, gpuClass: GPUClassIndex, gpus: Int32) -> MachineDocument? {
    profile(of: provider)?.machine(of: genesis.gpuClass(at: gpuClass).id).map { MachineDocument($0, gpus: gpus) }
  }

  /// The median promise of the providers that offer a class; nil if none of them is measured.
  func medianSpeed(of gpuClass: GPUClassIndex) -> MachineSpeed? {
    let offers = openOrders(gpuClass, .offer, limit: Self.offersInMedian, stale: core.ownersNotTaken(now: now))
    let providers = Set(offers.compactMap { core.book.order($0)?.owner })
    return providers.compactMap { profile(of: $0)?.machine(of: genesis.gpuClass(at: gpuClass).id)?.speed }.median
  }

  /// The same for each class, by its id.
  package func medianSpeeds() -> [String: MachineSpeed] {
    genesis.gpuClassIndices.reduce(into: [:]) { $0[genesis.gpuClass(at: $1).id] = medianSpeed(of: $1) }
  }

  /// A provider's terms; nil if no profile states them.
  package func terms(of provider: NodeID) -> ProviderTermsDocument? {
    profile(of: provider)?.terms.map { ProviderTermsDocument($0) }
  }

  /// A node's whole profile.
  package func profileDocument(of node: NodeID) -> ProfileDocument {
    var document = ProfileDocument(node: node.hex, own: node == core.own)
    guard let profile = profile(of: node) else { return document }
    document.signedMs = profile.time
    document.machines = profile.machines.map {
      .init(gpuClass: $0.gpuClass, machine: MachineDocument($0, gpus: 1).worded)
    }
    document.terms = terms(of: node)?.worded(currency: genesis.currency)
    document.name = profile.name
    document.claims = profile.claims?.count
    document.promisedBasisPoints = profile.claims?.promisedBasisPoints
    if profile.interruptions != .init() { document.interruptions = profile.interruptions.count }
    document.addresses = profile.reach.addresses.map(\.description)
    document.relays = profile.reach.relays.map(\.node.hex)
    return document
  }

  /// The name that a node gives itself.
  package func name(of node: NodeID) -> String? { profile(of: node)?.name }

  func profile(of node: NodeID) -> Profile? {
    if let decoded = profiles.byNode[node] { return decoded }
    let profile = core.profile(of: node)?.profile
    profiles.byNode[node] = .some(profile)
    return profile
  }
}
