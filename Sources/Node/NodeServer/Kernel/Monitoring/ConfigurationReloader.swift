import Glibc
import Logging
import ServiceLifecycle
import UnixSignals

/// Reads the configuration again when the process gets SIGHUP. Settings that can change while the node runs do so at
/// once; the log names those that need a restart. With an invalid configuration nothing changes, and log and status say
/// why until a valid one is read.
struct ConfigurationReloader: Service {
  let source: ConfigurationSource
  /// The settings at the start of the node.
  let settings: NodeSettings
  let runtime: NodeRuntime
  let standing: StandingRuntime
  let wallet: WalletRuntime
  let operations: NodeOperations
  let log: NodeLog
  let hangups: UnixSignalsSequence
  /// Called when the signal means that the node's terminal was closed.
  let terminalIsGone: @Sendable () -> Void

  private let logger: Logger
  private let hadTerminal = Self.hasTerminal

  init(
    source: ConfigurationSource, settings: NodeSettings, runtime: NodeRuntime, standing: StandingRuntime,
    wallet: WalletRuntime, operations: NodeOperations,
    log: NodeLog, hangups: UnixSignalsSequence, terminalIsGone: @escaping @Sendable () -> Void
  ) {
    self.source = source
    self.settings = settings
    self.runtime = runtime
    self.standing = standing
    self.wallet = wallet
    self.operations = operations
    self.log = log
    self.hangups = hangups
    self.terminalIsGone = terminalIsGone
    logger = log.logger()
  }

  func run() async throws {
    for await _ in hangups.cancelOnGracefulShutdown() {
      if hadTerminal, !Self.hasTerminal {
        terminalIsGone()
      } else {
        await reload()
      }
    }
  }

  /// Whether standard error is a terminal that is still open.
  private static var hasTerminal: Bool {
    var attributes = termios()
    return tcgetattr(STDERR_FILENO, &attributes) == 0
  }

  private func reload() async {
    let new: NodeSettings
    do {
      // In one step, or payment methods that were set in between would be replaced by the old ones.
      new = try await standing.withConfiguration { [runtime] source in
        let settings = try source.settings()
        runtime.leases?.ledger.apply(settings.money)
        return settings
      }
    } catch {
      operations.instruments.reloads["refused"].increment()
      operations.configurationTrouble.set(
        "the configuration was not reloaded, so the previous settings still apply: \(error)")
      logger.error(
        "the configuration was not reloaded, so the previous settings still apply", metadata: ["why": "\(error)"])
      return
    }
    await standing.go(by: new.standing, new.offers)
    wallet.apply(new.wallet)
    runtime.leases?.declare(new.profile)
    runtime.relays?.post(.limits(new.relay))
    await operations.notices.sender.setCommand(new.notifyCommand)
    log.level = new.logLevel
    operations.configurationTrouble.set(nil)
    operations.instruments.reloads["done"].increment()
    logger.notice(
      "the configuration was read again", metadata: ["log_level": "\(new.logLevel)", "file": "\(source.path)"])
    for warning in new.warnings {
      logger.warning("a setting looks like a mistake", metadata: ["what": "\(warning)"])
    }
    let waiting = settings.keysThatNeedRestart(to: new)
    if !waiting.isEmpty {
      logger.warning(
        "settings that change at the next start", metadata: ["settings": "\(waiting.joined(separator: ", "))"])
    }
  }
}

extension NodeSettings {
  /// The settings that differ in `new` and take effect only at a restart.
  fileprivate func keysThatNeedRestart(to new: NodeSettings) -> [String] {
    let changes: [(ConfigurationKey, Bool)] = [
      (.listen, listen != new.listen), (.advertise, advertise != new.advertise), (.peers, peers != new.peers),
      (.http, http != new.http), (.httpAllowRemote, httpAllowsRemote != new.httpAllowsRemote),
      (.httpNames, httpNames != new.httpNames), (.keepHistory, keepsHistory != new.keepsHistory),
      (.logFormat, logFormat != new.logFormat), (.renters, renters != new.renters),
      (.worker, worker != new.worker),
    ]
    return changes.filter(\.1).map(\.0.name)
  }
}
