import Gossip
import Market
import NodeCore
import NodeCrypto
import Profiles
import Settlement

/// A fresh key with everything that it has signed. Its secret is not kept.
struct AttackKey: Sendable {
  enum Kind: Sendable {
    /// An entry without operations.
    case empty
    /// The same, dated months ago.
    case backdated
    /// An open offer.
    case offer
    /// As many open offers as one entry may have.
    case large
    /// An open offer, and a profile.
    case profile
    /// Two entries at one sequence, from which the node can make a proof.
    case fork
    /// A proof that the key has forked its feed.
    case proof
    /// Such a proof of two large entries.
    case largeProof
  }

  let kind: Kind
  /// Its first entry, in two versions for a ``Kind/fork``.
  let entries: [SignedEntry]
  var profile: Bulletin?
  var proof: FraudProof?

  var author: NodeID { entries[0].author }
}

/// Makes the keys of a flood.
struct AttackKeys {
  /// The price of their offers. It is higher than any honest bid, since nobody would answer a proposal.
  private static let price = Price(micros: 9_000_000)
  /// The kinds of each hundred keys.
  private static let mix: [(kind: AttackKey.Kind, count: Int)] = [
    (.empty, 50), (.backdated, 20), (.offer, 12), (.large, 1), (.profile, 10), (.fork, 3), (.proof, 3),
    (.largeProof, 1),
  ]
  private static let hour: TimeSpan = 3_600_000
  private static let month = 30 * 24 * hour

  private let network: NetworkID
  private let now = Timestamp.machine
  private let oneOffer: [UInt8]
  private let manyOffers: [UInt8]

  init(genesis: Genesis) {
    network = genesis.networkID
    let start = genesis.slot(startingFrom: .machine)
    let window = SlotRange(start: start, end: Slot(start.index + Self.hour / genesis.slotMilliseconds))
    var attributes = Attributes()
    attributes.driver = String(repeating: "1", count: 32)
    let offer = Offer(
      gpuClass: genesis.h100, gpus: 1, window: window, price: Self.price, minimumGPUs: 1, minimumSlots: 1,
      attributes: attributes, expiry: genesis.start(of: window.end))
    let encoded = OperationCodec(genesis: genesis).encode(.place(.offer(offer)))
    oneOffer = encoded
    manyOffers = Array(repeatElement(encoded, count: Int(genesis.limits.operationsPerEntry)).joined())
  }

  func make(_ count: Int) -> [AttackKey] {
    let kinds = Self.mix.flatMap { repeatElement($0.kind, count: $0.count) }
    return (0..<count).map { makeKey(kinds[$0 % kinds.count], number: $0) }
  }

  private func makeKey(_ kind: AttackKey.Kind, number: Int) -> AttackKey {
    let identity = Identity.generate()
    func entry(_ payload: [UInt8], at time: Timestamp) -> SignedEntry {
      SignedEntry(after: .origin(of: network), time: time, payload: payload, identity: identity, network: network)
    }
    func fork(_ payload: [UInt8]) -> [SignedEntry] { [entry(payload, at: now), entry(payload, at: now - 1)] }

    switch kind {
    case .empty:
      return AttackKey(kind: kind, entries: [entry([], at: now)])
    case .backdated:
      let age = Int64(1 + number % 12) * Self.month
      return AttackKey(kind: kind, entries: [entry([], at: now - age)])
    case .offer:
      return AttackKey(kind: kind, entries: [entry(oneOffer, at: now)])
    case .large:
      return AttackKey(kind: kind, entries: [entry(manyOffers, at: now)])
    case .profile:
      let profile = Profile.large(at: now).signed(by: identity, network: network)
      return AttackKey(kind: kind, entries: [entry(oneOffer, at: now)], profile: profile.bulletin)
    case .fork:
      return AttackKey(kind: kind, entries: fork([]))
    case .proof, .largeProof:
      let versions = fork(kind == .largeProof ? manyOffers : [])
      return AttackKey(kind: kind, entries: [versions[0]], proof: FraudProof(.fork, entries: versions))
    }
  }
}

extension Profile {
  /// A profile that is nearly as long as a bulletin may be.
  static func large(at time: Timestamp) -> Profile {
    var profile = Profile()
    profile.time = time
    profile.machines = (0..<4).map { number in
      var machine = MachineProfile(gpuClass: "class-\(number)")
      machine.images = Array(repeating: String(repeating: "i", count: 128), count: 4)
      return machine
    }
    return profile
  }
}
