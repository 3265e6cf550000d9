import Channels
import EVM
import Logging

/// One wallet's memory on disk. It is used on the wallets' queue only.
final class WalletStorage {
  /// What the file holds.
  private(set) var saved = WalletMemory()
  private let wallet: EVMAddress
  private let asset: Asset
  private let files: WalletFiles
  private let logger: Logger
  private var hasSaveFailed = false

  init(of wallet: EVMAddress, _ asset: Asset, files: WalletFiles, logger: Logger) {
    self.wallet = wallet
    self.asset = asset
    self.files = files
    self.logger = logger
    do {
      saved = try files.memory(of: wallet, asset) ?? WalletMemory()
    } catch {
      logger.warning(
        "cannot read the wallet file; searching the chain for its deposits", metadata: ["why": "\(error)"])
    }
  }

  func save(_ memory: WalletMemory) throws {
    guard memory != saved else { return }
    try files.save(memory, of: wallet, asset)
    saved = memory
    hasSaveFailed = false
  }

  /// A full disk must not keep a claim from its deadline, and the chain can replace what is not saved.
  func saveOrWarn(_ memory: WalletMemory) {
    do {
      try save(memory)
    } catch {
      if !hasSaveFailed { logger.warning("cannot write the wallet file", metadata: ["why": "\(error)"]) }
      hasSaveFailed = true
    }
  }
}
