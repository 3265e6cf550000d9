import Foundation
import Gossip
import Market

/// The addresses that `join` and `network create` have given a node, kept in `addresses.json`. They are not in the
/// network file because a file in the first format cannot change.
package struct MarketAddresses: Equatable, Sendable {
  /// How many addresses from invitations are kept. Older ones are dropped.
  static let maximumJoined = 16
  private static let maximumFileBytes = 64 << 10

  /// The address at which others reach this node, from `--at`.
  package var own: PeerAddress?
  /// Other members' addresses, the newest first.
  package private(set) var joined: [PeerAddress] = []

  package init() {}

  /// Puts addresses ahead of those that are known.
  package mutating func add(_ addresses: [PeerAddress]) {
    joined = Array((addresses + joined).uniqued.prefix(Self.maximumJoined))
  }

  /// All bootstrap addresses of the market but this node's own, the most recently learned first.
  func bootstrap(of genesis: Genesis) -> [PeerAddress] {
    (joined + genesis.bootstrapAddresses).uniqued.filter { $0 != own }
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
  package init(in directory: DataDirectory) throws(JoinError) {
    self.init()
    let path = directory.addressesFile
    do {
      let bytes = try InputFile.read(path, limit: Self.maximumFileBytes)
      let document = try JSONDecoder().decode(Document.self, from: Data(bytes))
      own = try document.own.map(Self.address)
      add(try document.joined.map(Self.address))
    } catch InputFileError.system(_, ENOENT) {
      return
    } catch is DecodingError {
      throw .badAddressFile(path: path, why: "it is not a list of addresses")
    } catch {
      throw .badAddressFile(path: path, why: "\(error)")
    }
  }

  private static func address(_ text: String) throws -> PeerAddress {
    guard let address = PeerAddress(text) else { throw JoinError.badAddress(text) }
    return address
  }

  /// Replaces the data directory's file.
  package func save(in directory: DataDirectory) throws {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
    let document = Document(own: own?.description, joined: joined.map(\.description))
    let text = String(decoding: try encoder.encode(document), as: UTF8.self)
    try PrivateFile.write(text + "\n", to: directory.addressesFile)
  }
}

extension Genesis {
  /// The valid addresses among ``bootstrap``.
  package var bootstrapAddresses: [PeerAddress] { bootstrap.compactMap { PeerAddress($0) } }
}

extension [PeerAddress] {
  /// The first occurrence of each address.
  fileprivate var uniqued: [PeerAddress] {
    var seen: Set<PeerAddress> = []
    return filter { seen.insert($0).inserted }
  }
}
