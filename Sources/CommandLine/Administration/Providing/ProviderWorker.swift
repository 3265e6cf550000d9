import ArgumentParser
import CommandSupport
import Commands
import Foundation
import NodeAPI
import Programs
import Worker
import WorkerProtocol

/// The worker that `provide` sets up, and the machine that it needs.
struct ProviderWorker {
  /// The worker's options, as words of its command line.
  let options: [String]
  /// Whether they differ from the saved ones, which a running worker has.
  let hasNewOptions: Bool
  private let command: Commands.WorkerCommand

  /// The saved options that it no longer has.
  private let dropped: [WorkerOptionList.Option]
  private let isAddition: Bool

  /// - Parameters:
  ///   - typed: empty to keep the saved options.
  ///   - isAddition: whether they join the saved ones, instead of replacing them.
  init(options typed: [String], isAddition: Bool = false) throws {
    self.isAddition = isAddition
    let saved = try ServiceOptions.read()
    let former = WorkerOptionList(saved)
    if typed.isEmpty {
      options = saved
    } else {
      options = isAddition ? former.words(adding: WorkerOptionList(typed)) : typed
    }
    dropped = former.options(missingFrom: WorkerOptionList(options))
    hasNewOptions = options != saved
    let origin = typed.isEmpty ? ServiceOptions.path : "the worker's options"
    do { command = try Commands.WorkerCommand.parse(options) } catch {
      throw CommandFailure("\(origin): \(Commands.WorkerCommand.message(for: error))")
    }
    guard command.actions.chosen.isEmpty, !command.stopWithStdin else {
      throw CommandFailure(
        "\(origin) may only have settings. Give commands such as --check to `p2pnode worker` itself.")
    }
    // The worker starts in another directory, where a relative path would mean another file.
    let paths = [command.location.socket, command.location.storage, command.options.standIn]
    if let relative = paths.compactMap({ $0 }).first(where: { !$0.hasPrefix("/") }) {
      throw CommandFailure("\(origin) have the relative path \(relative). Use an absolute one.")
    }
  }

  /// Whether its owner has left the choice of images to it.
  var usesDefaultImage: Bool { command.options.image.isEmpty && command.options.standIn == nil }

  /// The same worker, which also keeps the templates' images downloaded.
  func keepingTemplateImages() throws -> ProviderWorker {
    let software = try SoftwareTable.load()
    // The first image is the default one.
    let names =
      (command.options.image.isEmpty ? [software.defaultImage] : [])
      + StockImage.allCases.map { software[$0].name }
    let added = WorkerOptionList(names.flatMap { ["--image", $0] })
    return try ProviderWorker(
      options: WorkerOptionList(options).words(adding: added), isAddition: isAddition && dropped.isEmpty)
  }

  var socket: String { command.socket }
  /// Where a worker that is no service writes its log.
  var log: String { storage + "/worker.log" }
  private var storage: String { command.location.storage ?? WorkerLocation.defaultStorage }

  /// Saves the options for the service and for the owner's commands, such as `worker --drain`.
  func saveOptions() throws {
    if hasNewOptions { try ServiceOptions.write(options) }
  }

  /// Names the options that would be lost, since one of them may keep a GPU private or a guard in place.
  func confirmDroppedOptions(_ dialog: SetupDialog) async throws {
    guard !dropped.isEmpty else { return }
    dialog.say("This drops your earlier worker options: \(dropped.map(\.text).joined(separator: " "))")
    guard !isAddition else { return }
    dialog.say("To keep earlier options, put --add before the two hyphens.")
    guard await dialog.confirm("Drop them?") else { throw CommandFailure("nothing was changed") }
  }

  /// Installs what is missing, and runs a trial lease.
  ///
  /// - Throws: if the machine cannot sell.
  func prepareMachine(_ dialog: SetupDialog) async throws {
    try await installMissingPackages(dialog)
    dialog.say("Checking this machine with a trial lease. The first check downloads a container image.")
    let findings = try await command.findings(hasOwnOptions: hasNewOptions)
    let problems = findings.filter { $0.verdict != .ok }
    if !problems.isEmpty { try Commands.WorkerCommand.show(problems) }
    guard problems.firstFailure == nil else {
      throw CommandFailure(
        "this machine cannot sell yet. Fix the lines marked \"missing\", and run this command again.")
    }
    let remainder = findings.contains(.noFreeGPU) ? " Its GPUs will be tested as soon as they are free." : ""
    dialog.say("The machine has passed.\(remainder)\n")
    explainExposure(by: findings, dialog)
  }

  /// Says what the owner is about to allow, as the check has found it.
  private func explainExposure(by findings: [CheckFinding], _ dialog: SetupDialog) {
    guard command.options.engine != .kubernetes else { return }
    guard let isolation = findings.first(where: { $0.name == CheckFinding.isolation }),
      let guards = findings.first(where: { $0.name == CheckFinding.guards })
    else { return }
    let isOnline = command.options.network != "none"
    let lines = [
      "Strangers will be able to run any program here, in a container with your GPUs.",
      "- They cannot see your files or reach your local network.",
      isOnline ? "- They use the internet from your address, so complaints about them come to you." : nil,
      "- They share your kernel and GPU driver, and a flaw in those can let them out. Keep nothing valuable here.",
      "- The machine stays awake during leases. Turn automatic suspend off, or it will miss bookings.",
      "- Isolation: \(isolation.detail).",
      "- Guards: \(guards.detail).",
    ]
    dialog.say(lines.compactMap(\.self).map(TerminalText.clean).joined(separator: "\n") + "\n")
  }

  /// Without apt, the check names what is missing.
  private func installMissingPackages(_ dialog: SetupDialog) async throws {
    guard command.options.engine != .kubernetes, Program.find("apt-get") != nil else { return }
    guard try !missingPackages().isEmpty else { return }
    // Which engine can be installed depends on apt's lists, and those of a new machine are empty or old.
    dialog.say("Some packages are missing. Updating apt's package lists.")
    try await Self.apt(["update"], dialog)
    let packages = try missingPackages()
    dialog.say("To run renters' containers, this machine needs these packages: \(packages.joined(separator: " "))")
    guard await dialog.confirm("Install them with apt?") else { return }
    try await Self.apt(["install", "--yes", "--no-install-recommends"] + packages, dialog)
  }

  private func missingPackages() throws -> [String] {
    var settings = try command.options.settings(socket: socket, storage: "/")
    // A machine that already sells with docker may depend on images that only docker has.
    let keepsDocker = settings.engine == .docker && FileManager.default.fileExists(atPath: storage)
    if command.options.engine == nil, !keepsDocker { settings.engine = .installable }
    return MachineCheck.missingPackages(settings)
  }

  /// Waits while another program holds one of apt's locks, as unattended upgrades do on a new machine.
  private static func apt(_ arguments: [String], _ dialog: SetupDialog) async throws {
    let timeout = Duration.seconds(1800)
    let deadline = ContinuousClock.now + timeout
    for attempt in 1... {
      do {
        try Program.run("env", ["LC_ALL=C", "DEBIAN_FRONTEND=noninteractive", "apt-get"] + arguments, within: timeout)
        return
      } catch {
        guard error.errorOutput.contains("Could not get lock"), ContinuousClock.now < deadline else { throw error }
      }
      if attempt == 1 { dialog.say("Another program is using apt. Waiting for it to finish.") }
      try await Task.sleep(for: .seconds(3))
    }
  }
}
