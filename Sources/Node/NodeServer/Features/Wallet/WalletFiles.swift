import Channels
import Files
import Logging
import NodeCrypto
import NodeFiles
import ProviderTerms
import WalletKeys

/// The wallets' files in the data directory. None of them contains a key that can be read without the identity.
struct WalletFiles: Sendable {
  let directory: DataDirectory

  // MARK: Memory

  /// Each wallet, chain and token has a file of its own, so that changing the settings back loses nothing.
  ///
  /// Damage does not stop the wallet, because a missed claim costs more than one more day's allowance of gas.
  func memory(of wallet: EVMAddress, _ asset: Asset, logger: Logger) -> StateFile<WalletMemory> {
    let name: Digest = Blake2b.hash(wallet.bytes + asset.token.bytes)
    return StateFile(
      directory.resolve("wallet.\(asset.chainID).\(name.short(16)).json"), version: 1, keys: .useDefaultKeys,
      onDamage: .setAside(WalletStorage.lossWarning, logger: logger))
  }

  // MARK: Keys of replaced identities

  /// Leaves wallet keys to the identity that is about to take over.
  func seal(_ keys: [WalletKey], for successor: NodeID) throws {
    let lines = keys.compactMap { $0.sealed(for: successor) }.map { Hex.encode($0) + "\n" }
    try WholeFile.replace(sealedPath(for: successor), with: lines.joined())
  }

  /// The wallet keys that earlier identities have left to this one.
  func formerKeys(of identity: Identity) throws -> [WalletKey] {
    let path = sealedPath(for: identity.nodeID)
    let lines = String(decoding: try WholeFile.readIfPresent(path) ?? [], as: UTF8.self).split(
      whereSeparator: \.isNewline)
    return try lines.map { line in
      guard let key = Hex.decode(line).flatMap({ WalletKey(sealed: $0, for: identity) }) else {
        let advice = "Restore it from a backup, or remove it to continue without that wallet"
        throw FileError.damaged(path: path, why: "the wallet of a previous key cannot be decrypted", advice: advice)
      }
      return key
    }
  }

  private func sealedPath(for node: NodeID) -> String { directory.resolve("wallet.\(node.hex).sealed") }
}
