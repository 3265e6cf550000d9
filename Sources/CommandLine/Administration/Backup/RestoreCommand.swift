import ArgumentParser
import CommandSupport
import Files
import Foundation
import Market
import NodeAPI
import NodeCrypto
import NodeFiles
import Renting

/// `p2pnode restore`.
package struct RestoreCommand: ReportingCommand {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "restore", abstract: "Bring your node back from a backup or its key.",
    discussion: """
      Starts the node, and says what was restored, what is still awaited and what you have to do.

      Example: p2pnode restore /mnt/backup
      Example: p2pnode restore identity.key --market INVITATION
      """)

  @Argument(help: "A backup, a folder of daily backups, or identity.key.", completion: .file()) var file: String?
  @Option(help: ArgumentHelp("With a key: the market's invitation or network file.", valueName: "invitation"))
  var market: String?
  @Flag(help: "Set aside a node that has already run in the data directory.") var replace: Bool = false
  @Flag(help: "Only put the files in place, for a node that a service starts.") var noStart: Bool = false
  @Option(
    help: ArgumentHelp(
      "Instead of restoring, stop the reminder that nothing saves this lease. Use `worker` if you sell without one.",
      valueName: "lease"))
  var dismiss: String?
  @OptionGroup var data: DataOption
  @OptionGroup var passphrase: PassphraseOption

  package init() {}

  package func validate() throws {
    guard (file == nil) != (dismiss == nil) else {
      throw ValidationError("Name either a file to restore, or a lease with --dismiss.")
    }
  }

  package func perform() async throws {
    try ProcessHardening.disableCoreDumps()
    umask(0o077)
    if let dismiss { try await dismissReminder(about: dismiss) }
    if let file { try await restore(BackupSource(path: file)) }
  }

  private func restore(_ source: BackupSource) async throws {
    let secret = try await install(source)
    data.directory.warnAboutFileSystem()
    let report = RestoreReport(source: source, directory: data.directory)
    guard !noStart else { return try report.showWithoutNode() }
    Terminal.write("Asking the market for what has happened since. This takes about a minute.", to: .error)
    try await BackgroundNode(directory: data.directory).start(passphrase: secret)
    try await report.show()
  }

  /// Changes nothing unless the backup is whole and the passphrase opens it.
  private func install(_ source: BackupSource) async throws -> SecretBytes {
    let directory = data.directory
    guard try await data.client.statusIfRunning() == nil else {
      throw CommandFailure("a node is running in \(directory.path). First run: \(directory.typed("stop"))")
    }
    guard replace || access(directory.storeFile, F_OK) != 0 else {
      throw CommandFailure("\(directory.path) holds a node that has run. To set it aside, add --replace")
    }
    let replacement = try NodeReplacement(of: directory)
    let staging = replacement.staging
    let archiveSecret = try source.unpack(into: staging, passphrase: passphrase.source)
    let node = try IdentityFile.nodeID(inDirectory: staging.path)
    try await completeMarket(of: staging)
    let secret = try archiveSecret ?? passphrase.source.readVerified(opening: staging)
    // A damaged key is set aside like any other file.
    let former = try? IdentityFile.nodeID(inDirectory: directory.path)
    let aside = try replacement.commit()
    try LeaseKeys(directory).prepare()
    try Terminal.say("Restored node \(node.short()) to \(directory.path).")
    if let aside { try Terminal.say("What was there before is now in \(aside).") }
    if let former, former != node { try Terminal.say("That was another node, \(former.short()).") }
    return secret
  }

  /// A key names no market, so that comes from `--market` or from the node that it replaces.
  private func completeMarket(of staging: DataDirectory) async throws {
    let isKey = access(staging.networkFile, F_OK) != 0
    var addresses = try MarketAddresses(in: isKey && market == nil ? data.directory : staging)
    let genesis: Genesis
    if let market {
      let fetched = try await MarketSource(market).fetch()
      genesis = fetched.genesis
      if let address = fetched.address { addresses.add([address]) }
      guard try isKey || staging.genesis().networkID == genesis.networkID else {
        throw CommandFailure("the backup is of another market than --market")
      }
    } else if isKey, access(data.directory.networkFile, F_OK) != 0 {
      throw CommandFailure("a key does not say which market it is in; add --market INVITATION")
    } else {
      genesis = try (isKey ? data.directory : staging).genesis()
    }
    if isKey { try WholeFile.replace(staging.networkFile, with: genesis.file) }
    try addresses.save(in: staging)
  }

  private func dismissReminder(about typed: String) async throws {
    if typed == DataDirectory.workerReminder {
      // This fails if the directory has no node.
      _ = try data.directory.genesis()
      try noteDismissal(of: typed)
      try Terminal.say("You get no more reminders to set up a worker, unless your settings name one.")
      return
    }
    let lease = try await data.client.leaseWithMachine(of: typed)
    try noteDismissal(of: lease.id.hex)
    try Terminal.say("Lease \(lease.name) stays as it is, and you get no more reminders about its files.")
  }

  private func noteDismissal(of subject: String) throws {
    let file = data.directory.dismissedRemindersFile
    try file.save((file.load() ?? []) + [subject])
  }
}
