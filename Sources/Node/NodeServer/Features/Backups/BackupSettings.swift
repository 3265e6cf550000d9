import Market
import NodeFiles

package struct BackupSettings: SettingsSection, Hashable {
  package static let name: String = "backup_folder"

  private static let folderKey: ConfigurationKey = .live(
    name, allowed: "an absolute path, such as /mnt/backup",
    "The folder in which the node keeps its last seven daily backups")
  static let keys: [ConfigurationKey] = [folderKey]

  /// Nil without daily backups.
  let folder: BackupFolder?

  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    folder = try layers.value(Self.folderKey) { $0.hasPrefix("/") ? BackupFolder(path: $0) : nil }
  }
}
