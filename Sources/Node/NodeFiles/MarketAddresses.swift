import Files
import Glibc
import Gossip
import Market

/// The addresses that `join` and `network create` have given a node, kept in `addresses.json`. They are not in the
/// network file because a file in the first format cannot change.
package struct MarketAddresses: Equatable, Sendable {
  /// How many addresses from invitations are kept. Older ones are dropped.
  static let maximumJoined = 16

  /// The address at which others reach this node, from `--at`.
  package var own: PeerAddress?
  /// Other members' addresses, the newest first.
  package private(set) var joined: [PeerAddress] = []

  package init() {}

  /// Puts addresses ahead of those that are known.
  package mutating func add(_ addresses: [PeerAddress]) {
    joined = Array((addresses + joined).distinct().prefix(Self.maximumJoined))
  }

  /// All bootstrap addresses of the market but this node's own, the most recently learned first.
  package func bootstrap(of genesis: Genesis) -> [PeerAddress] {
    (joined + genesis.bootstrapAddresses).distinct().filter { $0 != own }
  }

  /// The invitation to pass on: through this node if it has a public address, or else through the newest known one.
  package func invitation(to genesis: Genesis) throws(JoinError) -> Invitation {
    guard let address = own ?? bootstrap(of: genesis).first else { throw .noAddress(genesis.networkID) }
    return Invitation(address: address, network: genesis.networkID)
  }
}

extension MarketAddresses {
  private struct Document: Codable {
    var own: String?
    var joined: [String]
  }

  /// Reads the addresses of a data directory; there are none if it has no such file.
  package init(in directory: DataDirectory) throws(FileError) {
    self = try Self.file(in: directory).load(parsing: Self.parse) ?? MarketAddresses()
  }

  /// Replaces the data directory's file.
  package func save(in directory: DataDirectory) throws {
    try Self.file(in: directory).save(Document(own: own?.description, joined: joined.map(\.description)))
  }

  private static func file(in directory: DataDirectory) -> StateFile<Document> {
    StateFile(directory.addressesFile, version: 1, onDamage: .refuse(advice: "Remove it and run p2pnode join again"))
  }

  private static func parse(_ document: Document) -> MarketAddresses? {
    let joined = document.joined.compactMap { PeerAddress($0) }
    let own = document.own.flatMap { PeerAddress($0) }
    guard joined.count == document.joined.count, own != nil || document.own == nil else { return nil }
    var addresses = MarketAddresses()
    addresses.own = own
    addresses.add(joined)
    return addresses
  }
}

extension Genesis {
  /// The valid addresses among ``bootstrap``.
  package var bootstrapAddresses: [PeerAddress] { bootstrap.compactMap { PeerAddress($0) } }
}

extension DataDirectory {
  /// The file that `network serve` leaves.
  package var servingMarker: String { resolve("serving") }

  package var isMarkedAsServing: Bool { access(servingMarker, F_OK) == 0 }
}
