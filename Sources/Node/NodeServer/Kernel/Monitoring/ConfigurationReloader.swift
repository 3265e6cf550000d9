import Logging
import Synchronization

/// Reads the configuration again. Settings that can change while the node runs do so at once; the log names those that
/// need a restart. With an invalid configuration nothing changes, and log and status say why until a valid one is read.
struct ConfigurationReloader: Sendable {
  enum Outcome {
    case applied(needsRestart: [String])
    case refused(reason: String)
  }

  let source: ConfigurationSource
  /// The settings at the start of the node.
  let settings: NodeSettings
  let operations: NodeOperations
  let log: NodeLog

  private var logger: Logger { log.logger() }

  @discardableResult
  func reload() async -> Outcome {
    let new: NodeSettings
    do {
      new = try await source.edits.run {
        let settings = try source.settings()
        for feature in operations.features { await feature.apply(settings) }
        return settings
      }
    } catch {
      operations.instruments.reloads["refused"].increment()
      let outcome = "the configuration was not reloaded, so the previous settings still apply"
      let reason = (error as? ConfigurationError)?.brief ?? "\(error)"
      operations.configurationTrouble.withLock { $0 = "\(outcome): \(reason)" }
      logger.error("\(outcome)", metadata: ["why": "\(error)"])
      return .refused(reason: reason)
    }
    log.level = new.logLevel
    operations.configurationTrouble.withLock { $0 = nil }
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
    return .applied(needsRestart: waiting)
  }
}

extension NodeSettings {
  /// The settings that differ in `new` and take effect only at a restart.
  fileprivate func keysThatNeedRestart(to new: NodeSettings) -> [String] {
    let changes: [(ConfigurationKey, Bool)] = [
      (.listen, listen != new.listen), (.advertise, advertise != new.advertise), (.peers, peers != new.peers),
      (.http, http != new.http), (.httpAllowRemote, httpAllowsRemote != new.httpAllowsRemote),
      (.httpNames, httpNames != new.httpNames), (.keepHistory, keepsHistory != new.keepsHistory),
      (.logFormat, logFormat != new.logFormat), (.renters, renters != new.renters), (.members, members != new.members),
      (.worker, worker != new.worker), (.newKeyAllowance, newKeyAllowanceBytes != new.newKeyAllowanceBytes),
    ]
    return changes.filter(\.1).map(\.0.name)
  }
}
