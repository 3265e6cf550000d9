import Gossip
import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import Wire

/// How a node can be reached.
public struct Reach: Hashable, Sendable {
  /// The most addresses, and the most relays, in a profile.
  public static let maximumCount = 3

  /// Where the node can be dialled.
  public var addresses: [PeerAddress]
  /// The public nodes that relay connections to it.
  public var relays: [NodeAddress]

  /// Ways to reach a node, each list with the preferred one first.
  public init(addresses: [PeerAddress] = [], relays: [NodeAddress] = []) {
    self.addresses = addresses
    self.relays = relays
  }
}

/// What a node publishes about itself, beyond what its offers can carry.
public struct Profile: Signable {
  /// The purpose of the author's signature.
  public static let domain = SigningDomain.profile
  /// The longest encoding in bytes.
  public static let maximumBytes = 2400
  /// The most classes in a profile.
  public static let maximumMachines = 16

  /// When it was signed. A later profile replaces an earlier one.
  public var time = Timestamp.zero
  /// What comes with the GPUs of each class that the node sells, in ascending order of the classes.
  public var machines: [MachineProfile] = []
  /// How the node sells to strangers; nil if it does not say.
  public var terms: ProfileTerms?
  /// How the node can be reached.
  public var reach = Reach()
  /// The claims on its proceeds that bind the node; nil if there have never been any.
  public var claims: ClaimSummary?
  /// How often the node has interrupted, by its own account.
  public var interruptions = InterruptionHistory()

  /// What the node calls itself. Anybody can take any name, so it is never shown without the id.
  public var name: String?

  /// A profile that says nothing.
  public init() {}

  /// Whether a text can be a name. It has no characters that could pass for other letters, or enclose a false id.
  public static func isName(_ text: String) -> Bool {
    let isPlain = text.allSatisfy { $0.isLetterOrDigit || " .-_'&".contains($0) }
    return isPlain && text.utf8.count <= 32 && text.first?.isLetterOrDigit == true
  }

  /// What comes with the GPUs of a class; nil if the profile does not say.
  public func machine(of gpuClass: String) -> MachineProfile? { machines.first { $0.gpuClass == gpuClass } }

  /// The same profile within the limits of the format. Lists are cut. If it is still too long, image names go first,
  /// and then the destinations.
  public func trimmed() -> Profile {
    var profile = self
    profile.machines = Array(machines.sorted { $0.gpuClass < $1.gpuClass }.prefix(Self.maximumMachines))
    profile.reach.addresses = Array(reach.addresses.prefix(Reach.maximumCount))
    profile.reach.relays = Array(reach.relays.prefix(Reach.maximumCount))
    for imageCount in (0...MachineProfile.maximumImages).reversed() {
      for index in profile.machines.indices {
        let images = profile.machines[index].images.filter(MachineProfile.isImage)
        profile.machines[index].images = Array(images.prefix(imageCount))
      }
      if profile.encoded().count <= Self.maximumBytes { return profile }
    }
    for index in profile.machines.indices { profile.machines[index].limits?.destinations = [] }
    return profile
  }

  /// The bytes that are signed.
  public func encoded() -> [UInt8] {
    var wire = WireProfile()
    wire.timeMs = time.wire
    wire.name = .init((name ?? "").utf8)
    wire.machines = machines.map(\.wire)
    if let terms { wire.terms = terms.wire }
    wire.addresses = reach.addresses.map { Self.wire($0, node: nil) }
    wire.relays = reach.relays.map { Self.wire($0.address, node: $0.node) }
    if let claims { wire.claims = claims.wire }
    wire.interruptions = UInt32(clamping: interruptions.count)
    wire.interruptibleSeconds = UInt64(clamping: interruptions.rentedSeconds)
    return wire.encoded()
  }

  /// Reads a profile. Unknown fields are skipped, so that profiles of later versions pass through this one.
  public init(decoding bytes: [UInt8]) throws(DocumentError) {
    guard bytes.count <= Self.maximumBytes else { throw .tooLong(bytes.count, maximum: Self.maximumBytes) }
    let wire: WireProfile
    do {
      wire = try WireProfile.decode(bytes)
    } catch {
      throw .malformed(error)
    }
    _ = try Field.number(wire.machines.count, "the number of machines", 0...Int64(Self.maximumMachines))
    _ = try Field.number(wire.addresses.count, "the number of addresses", 0...Int64(Reach.maximumCount))
    _ = try Field.number(wire.relays.count, "the number of relays", 0...Int64(Reach.maximumCount))
    time = try Field.time(wire.timeMs)
    machines = try wire.machines.map(MachineProfile.init(wire:))
    guard zip(machines, machines.dropFirst()).allSatisfy({ $0.gpuClass < $1.gpuClass }) else {
      throw .field("machines", value: "out of order", allowed: "each class once, ascending")
    }
    terms = wire.hasTerms ? try ProfileTerms(wire: wire.terms) : nil
    claims = wire.hasClaims ? try ClaimSummary(wire: wire.claims) : nil
    // No value may make the profile invalid, since earlier versions pass it on unread.
    let rentedSeconds = Int64(min(wire.interruptibleSeconds, 1 << 40))
    interruptions = InterruptionHistory(count: Int64(wire.interruptions), rentedSeconds: rentedSeconds)
    let statedName = String(decoding: wire.name, as: UTF8.self)
    name = Self.isName(statedName) ? statedName : nil
    reach.addresses = try wire.addresses.map(Self.address)
    for relay in wire.relays {
      reach.relays.append(NodeAddress(node: try Field.identifier(relay.node, "node"), address: try Self.address(relay)))
    }
  }

  private static func wire(_ address: PeerAddress, node: NodeID?) -> WirePeerAddress {
    var wire = WirePeerAddress()
    wire.node = .init(node?.bytes ?? [])
    wire.host = address.host
    wire.port = UInt32(address.port)
    return wire
  }

  private static func address(_ wire: WirePeerAddress) throws(DocumentError) -> PeerAddress {
    let port = try Field.number(wire.port, "port", 1...Int64(UInt16.max))
    let address = PeerAddress(host: wire.host, port: UInt16(port))
    let isHost = wire.host.allSatisfy { $0.isLetterOrDigit || ".-_:%".contains($0) }
    guard isHost, PeerAddress(address.description) == address else {
      throw .field("host", value: "a text of \(wire.host.utf8.count) bytes", allowed: "an IP address or a DNS name")
    }
    return address
  }
}

/// A profile with its author's signature.
public typealias SignedProfile = Signed<Profile>

extension Signed<Profile> {
  /// What it says.
  public var profile: Profile { statement }

  /// The profile as it is gossiped and stored.
  public var bulletin: Bulletin {
    var wire = WireBulletin()
    wire.profile.statement = .init(bytes)
    wire.profile.author = .init(signer.bytes)
    wire.profile.signature = .init(signature.bytes)
    return Bulletin(subject: signer, slot: .profile, time: profile.time, bytes: wire.encoded())
  }

  init(wire: WireAuthored) throws(DocumentError) {
    let bytes = Array(wire.statement)
    self.init(
      try Profile(decoding: bytes), signer: try Field.identifier(wire.author, "author"), bytes: bytes,
      signature: try Field.signature(wire.signature, "signature"))
  }
}
