import ArgumentParser
import CommandSupport
import Files
import Foundation
import Market
import NodeAPI
import NodeCrypto
import NodeFiles

/// `p2pnode unpack`.
package struct UnpackCommand: ReportingCommand {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "unpack", abstract: "Decrypt a backup into a folder, without a node.",
    discussion: """
      Needs the passphrase that your key had when the backup was made. To bring the node back, use p2pnode restore.

      Example: p2pnode unpack node.backup files
      """)

  @Argument(help: "A backup, or a folder of daily backups.", completion: .file()) var file: String
  @Argument(help: "A new or empty folder for its files.", completion: .directory) var folder: String
  @OptionGroup var passphrase: PassphraseOption

  package init() {}

  package func perform() async throws {
    try ProcessHardening.disableCoreDumps()
    umask(0o077)
    let source = try BackupSource(path: file)
    guard case .archive = source else { throw CommandFailure("\(file) is a key, and has nothing to unpack") }
    guard try Folder.names(in: folder).isEmpty else {
      throw CommandFailure("\(folder) is not empty; name a new folder")
    }
    try Folder.create(folder)
    try source.unpack(into: DataDirectory(path: folder), passphrase: passphrase.source)
    let node = try IdentityFile.nodeID(inDirectory: folder)
    try Terminal.say(
      TerminalText.clean(
        "Unpacked node \(node.short()) to \(folder), with its secrets in clear. "
          + "For its receipts: p2pnode receipts --offline --data \(folder.shellWord)"))
  }
}
