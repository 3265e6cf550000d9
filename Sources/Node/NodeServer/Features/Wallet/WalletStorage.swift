import Channels
import Files
import Logging

/// One wallet's memory on disk.
struct WalletStorage {
  static let lossWarning: Logger.Message =
    "cannot read the wallet file; searching the chain for its deposits, and counting wallet.gas_per_day from zero"

  /// A file that could not be read may be intact, so it is not overwritten.
  private let saver: Result<StateSaver<WalletMemory>, any Error>

  init(file: StateFile<WalletMemory>, logger: Logger) {
    saver = Result { try StateSaver(file, warning: "cannot write the wallet file", logger: logger) }
    if case .failure(let error) = saver { logger.warning(Self.lossWarning, metadata: ["why": "\(error)"]) }
  }

  /// What the file holds.
  var saved: WalletMemory { (try? saver.get().saved) ?? WalletMemory() }

  func save(_ memory: WalletMemory) throws { try saver.get().save(memory) }

  /// A full disk must not keep a claim from its deadline, and the chain can replace what is not saved.
  func saveOrWarn(_ memory: WalletMemory) {
    if case .success(let saver) = saver, memory != saved { saver.saveOrWarn(memory) }
  }
}
