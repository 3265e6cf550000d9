import CommandSupport
import Market
import NodeAPI
import NodeFiles
import TaskFiles
import WorkerProtocol

/// What a new rental runs: a template, a command, its image's own, or what its workspace ran last.
struct RentalProgram {
  private var template: Template?
  /// The rest applies without a template.
  private var formerMachine: MachineRequest?
  private var plain: LeaseSetupDocument = LeaseSetupDocument()

  /// - Parameter hasImage: whether the options name an image.
  init(
    template: Template?, command: String?, ports: [Int], runsEntrypoint: Bool, hasImage: Bool,
    resuming former: PurchaseRequest?
  ) throws {
    guard command == nil || !runsEntrypoint else { throw CommandFailure("--entrypoint takes no command after --") }
    guard command != "" else { throw CommandFailure("the command after -- is empty") }
    if var template {
      guard !runsEntrypoint else { throw CommandFailure("a template has its own command, so it takes no --entrypoint") }
      guard ports.isEmpty || command != nil || template.serverCommand != nil else { throw Self.portWithoutCommand }
      template.run = command ?? template.run
      if !ports.isEmpty { template.ports = ports }
      self.template = template
      return
    }
    if !hasImage, let former {
      formerMachine = former.machines?.first
      plain = LeaseSetupDocument(command: former.command, environment: former.environment)
    }
    let impliesEntrypoint = hasImage && !ports.isEmpty && command == nil
    if let stated = runsEntrypoint || impliesEntrypoint ? ImageProgram.startCommand : command, stated != plain.command {
      plain = LeaseSetupDocument(command: stated)
    }
    guard !ports.isEmpty else { return }
    guard plain.command != nil else { throw Self.portWithoutCommand }
    var tool = plain.tool ?? LeaseTool(ports: ports)
    tool.ports = ports
    plain.tool = tool
  }

  private static let portWithoutCommand: CommandFailure = CommandFailure(
    "nothing would listen on that port. Add -- COMMAND, or an --image that has its own")

  /// The task that has its machine and its image.
  func file(classes: [NetworkDocument.GPUClassDocument]) -> TaskFile {
    var file = template?.file ?? TaskFile(classes: classes)
    if file.task.resources.contains(where: { $0.idleMs != 0 }) { file.ignored.insert("autostop") }
    guard let formerMachine else { return file }
    file.task.resources[0].image = formerMachine.image
    file.task.resources[0].template = formerMachine.template
    return file
  }

  /// Its start command and variables.
  ///
  /// - Parameter variables: those of the template and of the options.
  func setup(variables: [String: String]) throws -> LeaseSetupDocument {
    if let template { return template.setup(software: SoftwareTable(), variables: variables) }
    var setup = plain
    setup.override(variables)
    if let name = setup.tool?.needs?.first(where: { setup.environment?[$0] == nil }) {
      throw CommandFailure("the workspace's tool needs \(name), which is not remembered. Add --env \(name)=VALUE")
    }
    return setup
  }
}

extension LeaseTool {
  /// The values of `--port`, each once.
  static func ports(typed words: [String]) throws -> [Int] {
    let ports = try words.map { word in
      guard let port = UInt16(word), port > 0 else { throw CommandFailure("--port", is: word, allowed: "1 to 65535") }
      return Int(port)
    }.distinct()
    guard ports.count <= maximumPorts else { throw CommandFailure("at most \(maximumPorts) ports can be forwarded") }
    return ports
  }
}
