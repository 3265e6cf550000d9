import CommandSupport
import Market
import NodeAPI
import NodeClient
import NodeConsole
import Renting
import TaskFiles
import WorkerProtocol

/// What a rented lease runs.
extension CommandInterpreter {
  /// Changes what a lease runs; what the line does not state stays.
  func setUp(_ name: String, _ draft: SetupDraft, _ text: DocumentText) async throws -> CommandResult {
    let rental = try await client.rental(named: name)
    let lease = try await client.openLease(named: name, in: rental)
    let software = try SoftwareTable.load()
    let classes = draft.template == nil ? [] : try await network().gpuClasses
    let template: Template?
    do { template = try draft.template.map { try Template(named: $0, classes: classes) } } catch {
      return .declined("\(error)")
    }
    let present = lease.setup ?? LeaseSetupDocument()
    let setup = draft.applied(
      to: present, template: template.map { template in { template.setup(software: software, variables: $0) } })
    var warnings = template?.file.allWarnings ?? []
    if let stock = template?.file.task.resources[0].template, setup.image == software[stock].name {
      warnings += try await self.warnings(about: software[stock], on: lease)
    }
    if setup == present, draft.command != nil || template?.startCommand != nil {
      warnings.append("Nothing has changed. To run the start command again: p2pnode lease \(rental.name) restart")
    }
    guard draft.ports.isEmpty || setup.tool != nil else {
      return .declined(
        "A lease forwards at most \(LeaseTool.maximumPorts) ports. To replace them: without port port NUMBER")
    }
    if let loss = Self.loss(bySettingUp: lease, with: setup) {
      guard await question?("\(loss) Change it?") != false else { return .declined("The lease was not changed.") }
      if question == nil { warnings.append(loss) }
    }
    let result = try await show(client.call(API.setUpLease, lease.id, body: setup), text)
    if draft.becomesUnattended { warnings += try await self.warnings(aboutLeaving: rental, text) }
    return result.with(labelled(warnings))
  }

  /// Nil if nothing runs yet, or if everything keeps running.
  private static func loss(bySettingUp lease: LeaseDocument, with setup: LeaseSetupDocument) -> String? {
    guard lease.readyMs != nil, let present = lease.setup else { return nil }
    // A cluster makes a new container for every variable, and the ports and the idle limit are in variables.
    let isCluster = lease.terms?.pauseRestarts == true
    let restarts = setup.restartsContainer(after: present) || (isCluster && setup.environment != present.environment)
    guard restarts else { return nil }
    let getsNewContainer = isCluster || setup.image != present.image || lease.imageProblem != nil
    guard getsNewContainer else { return "This stops your programs. All files stay." }
    return "This stops your programs, and deletes installed packages and all files outside of /workspace and your home."
  }

  /// What a renter entrusts to the provider of an unattended lease, and whether its cover lasts.
  private func warnings(aboutLeaving rental: RentalDocument, _ text: DocumentText) async throws -> [String] {
    let lease = rental.current
    let micros = rental.maximumMicros - rental.billedMicros + rental.claimedMicros
    var warnings = [
      "You agree to pay up to \(text.cost(micros)) for time in which your node cannot check the machine. "
        + "A dishonest provider can keep all that you pay in advance."
    ]
    if lease.readyMs == nil { warnings.append("Keep your node running until the lease is ready.") }
    let lacking = try await client.account(with: lease.counterparty).lackingCoverMicros
    if lacking > 0 {
      let payment = "pay \(IdentifierPrefix.short(lease.counterparty)) \(Decimal.format(micros: lacking))"
      warnings.append(
        "The provider will pause the lease when your credit and prepayments run out. To pay for all of it: \(payment)")
    }
    return warnings
  }

  /// Why a template may not work on the machine of a lease.
  private func warnings(about image: CUDAImage, on lease: LeaseDocument) async throws -> [String] {
    let classes = try await network().gpuClasses
    if let gpuClass = classes.first(where: { $0.id == lease.gpuClass }), !image.supports(gpuClass) {
      return ["The template does not support the \(gpuClass.vendor) \(gpuClass.model)."]
    }
    // The provider may have no profile.
    let profile = try? await client.call(API.profile, lease.counterparty)
    var driver = profile?.machines.first { $0.gpuClass == lease.gpuClass }?.machine.driver
    if driver == nil, let trade = try? await client.call(API.trade, lease.id) {
      // The offer may have left the book.
      driver = try? await client.call(API.order, trade.offer).attributes?.driver
    }
    return image.warning(aboutDriver: driver).map { [$0] } ?? []
  }

  /// Runs the start command again, in the same container.
  func restart(_ name: String) async throws -> CommandResult {
    let rental = try await client.call(API.restartRental, name)
    let lease = rental.current
    let advice =
      lease.tool == nil
      ? "To see its output: p2pnode lease \(rental.name) log" : "To reach it: p2pnode open \(rental.name)"
    return show(lease) { _ in "The start command has started again. \(advice)" }
  }

  /// Has the machine fetch a file, and waits for that. The download does not depend on this command.
  func download(_ request: DownloadRequest, on name: String) async throws -> CommandResult {
    var following = request
    following.follows = true
    var status = try await client.call(API.download, name, body: request)
    var shown: String?
    while status.path == nil {
      if case .text = format, exchange(&shown, with: status.text) != status.text {
        Terminal.write(status.text, to: .error)
      }
      status = try await client.call(API.download, name, body: following)
    }
    return show(status, \.text)
  }
}
