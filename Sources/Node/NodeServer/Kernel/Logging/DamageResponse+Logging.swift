import Files
import Logging

extension DamageResponse {
  /// Sets the file aside, and logs what follows from its loss.
  static func setAside(_ consequence: Logger.Message, logger: Logger) -> DamageResponse {
    .setAside(warn: { logger.warning(consequence, metadata: ["why": "\($0)"]) })
  }
}
