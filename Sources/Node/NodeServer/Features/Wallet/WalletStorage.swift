import Channels
import Files
import Logging

/// One wallet's memory on disk. It is used on the wallets' queue only.
final class WalletStorage {
  static let lossWarning: Logger.Message =
    "cannot read the wallet file; searching the chain for its deposits, and counting wallet.gas_per_day from zero"

  /// What the file holds.
  private(set) var saved = WalletMemory()
  private let file: StateFile<WalletMemory>
  private let logger: Logger
  /// A file that could not be read may be intact, so it is not overwritten.
  private var readFailure: FileError?
  private var hasSaveFailed = false

  init(file: StateFile<WalletMemory>, logger: Logger) {
    self.file = file
    self.logger = logger
    do {
      if let memory = try file.load() { saved = memory }
    } catch {
      readFailure = error
      logger.warning(Self.lossWarning, metadata: ["why": "\(error)"])
    }
  }

  func save(_ memory: WalletMemory) throws {
    guard memory != saved else { return }
    if let readFailure { throw readFailure }
    try file.save(memory)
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
