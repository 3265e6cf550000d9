import Channels
import EVM
import Foundation
import NodeCrypto

/// The wallets' files in the data directory. None of them contains a key that can be read without the identity.
struct WalletFiles: Sendable {
  private static let maximumBytes = 64 << 20

  let directory: DataDirectory

  // MARK: Memory

  /// What a wallet has stored; nil if it has no file.
  func memory(of wallet: EVMAddress, _ asset: Asset) throws -> WalletMemory? {
    try contents(of: memoryPath(of: wallet, asset)).map { try JSONDecoder().decode(WalletMemory.self, from: Data($0)) }
  }

  func save(_ memory: WalletMemory, of wallet: EVMAddress, _ asset: Asset) throws {
    let text = String(decoding: try JSONEncoder().encode(memory), as: UTF8.self)
    try PrivateFile.write(text, to: memoryPath(of: wallet, asset))
  }

  /// Each wallet, chain and token has a file of its own, so that changing the settings back loses nothing.
  private func memoryPath(of wallet: EVMAddress, _ asset: Asset) -> String {
    let name: Digest = Blake2b.hash(wallet.bytes + asset.token.bytes)
    return directory.resolve("wallet.\(asset.chainID).\(name.short(16)).json")
  }

  // MARK: Keys of replaced identities

  /// Leaves wallet keys to the identity that is about to take over.
  func seal(_ keys: [WalletKey], for successor: NodeID) throws {
    let lines = keys.compactMap { $0.sealed(for: successor) }.map { Hex.encode($0) + "\n" }
    try PrivateFile.write(lines.joined(), to: sealedPath(for: successor))
  }

  /// The wallet keys that earlier identities have left to this one.
  func formerKeys(of identity: Identity) throws -> [WalletKey] {
    let path = sealedPath(for: identity.nodeID)
    let lines = String(decoding: try contents(of: path) ?? [], as: UTF8.self).split(whereSeparator: \.isNewline)
    return try lines.map { line in
      guard let key = Hex.decode(line).flatMap({ WalletKey(sealed: $0, for: identity) }) else {
        throw ConfigurationError.unreadable(
          "\(path) is damaged. It holds the wallet of a previous key. Restore it from a backup, or remove it to "
            + "continue without that wallet"
        )
      }
      return key
    }
  }

  private func sealedPath(for node: NodeID) -> String { directory.resolve("wallet.\(node.hex).sealed") }

  private func contents(of path: String) throws -> [UInt8]? {
    do {
      return try InputFile.read(path, limit: Self.maximumBytes)
    } catch InputFileError.system(_, ENOENT) {
      return nil
    }
  }
}
