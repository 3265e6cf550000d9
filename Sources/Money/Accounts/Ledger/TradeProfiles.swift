import Leases
import Market
import NodeCrypto
import Profiles
import Records
import Settlement

/// The signed profile that each trade's provider had published at the time of the trade.
///
/// A trade's profile is set once, so nothing that the provider publishes later changes what was sold.
struct TradeProfiles: Sendable {
  /// For how long a replaced profile may still be the one by which a renter buys.
  static let graceMilliseconds: TimeSpan = 3_600_000
  /// More than a node can publish in that time.
  private static let maximumSuperseded = 32

  /// For each trade its profile, followed at its provider by those that were replaced shortly before.
  private var kept: [TradeID: [SignedProfile]]
  /// The trades without a profile, by provider.
  private(set) var waiting = Multimap<NodeID, TradeID>()
  /// This node's profiles since its start, the latest last, for as long as they matter.
  private var own: [SignedProfile] = []

  init(stored: [TradeID: [SignedProfile]]) { kept = stored }

  /// The trades that have a profile, in any order.
  var trades: some Collection<TradeID> { kept.keys }

  subscript(trade: TradeID) -> SignedProfile? { kept[trade]?.first }

  /// What a sale's machine is held to; nil without a profile.
  func promise(for sale: Sale) -> Promise? {
    guard let resources = kept[sale.trade]?.map({ $0.profile.resources(for: sale.terms) }), let first = resources.first
    else { return nil }
    var promise = Promise(first, superseded: Array(resources.dropFirst()))
    promise.keptMilliseconds = self[sale.trade]?.profile.terms?.unattendedKeepMilliseconds ?? 0
    promise.keepsDisks = self[sale.trade]?.profile.terms?.traits.contains(.keepsDisks) == true
    promise.earlyEnd = self[sale.trade]?.profile.terms?.earlyEnd
    return promise
  }

  /// Notes that a sale needs a profile, unless it has one.
  mutating func expect(_ sale: Sale) {
    waiting.set(sale.trade, under: sale.terms.provider, isMember: kept[sale.trade] == nil)
  }

  /// Notes a profile that this node has published.
  mutating func notePublished(_ signed: SignedProfile) {
    if let latest = own.last, latest.profile.time >= signed.profile.time { return }
    own = own.suffix(Self.maximumSuperseded) + [signed]
  }

  /// Sets a sale's profile, unless it has one.
  ///
  /// - Returns: the rows to write.
  mutating func keep(_ signed: SignedProfile, for sale: Sale) -> [StoredRow] {
    guard kept[sale.trade] == nil, signed.signer == sale.terms.provider else { return [] }
    let profiles = [signed] + superseded(by: signed, for: sale.terms)
    kept[sale.trade] = profiles
    waiting.set(sale.trade, under: sale.terms.provider, isMember: false)
    return profiles.enumerated().map { StoredRow(profileOf: sale.trade, index: $0.offset, $0.element) }
  }

  /// - Returns: the rows to delete.
  mutating func forget(_ trade: TradeID, of provider: NodeID? = nil) -> [StoredRow] {
    if let provider { waiting.set(trade, under: provider, isMember: false) }
    return (kept.removeValue(forKey: trade) ?? []).indices.map { StoredRow(profileOf: trade, index: $0, nil) }
  }

  /// This node's profiles that were replaced shortly before a trade, and that promised something else for it than `current`.
  private func superseded(by current: SignedProfile, for terms: Terms) -> [SignedProfile] {
    let promised = current.profile.resources(for: terms)
    let recent = zip(own, own.dropFirst()).filter { former, next in
      former.signer == current.signer && terms.deadline - next.profile.time < Self.graceMilliseconds
    }
    return recent.map(\.0).filter { $0.profile.resources(for: terms) != promised }
  }
}

extension Profile {
  /// What the profile promises for all GPUs of a trade.
  fileprivate func resources(for terms: Terms) -> LeaseResources {
    guard let machine = machine(of: terms.gpuClass) else { return LeaseResources() }
    let perGPU = LeaseResources(
      milliCores: machine.millicoresPerGPU.map { Int64($0) },
      memoryBytes: machine.memoryMiBPerGPU.map { Int64($0) << 20 },
      diskBytes: machine.diskMiBPerGPU.map { Int64($0) << 20 }, driver: machine.driver, cuda: machine.cuda,
      speed: machine.speed)
    return perGPU.multiplied(byGPUs: terms.gpus)
  }
}
