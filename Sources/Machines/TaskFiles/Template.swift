import Jobs
import NodeAPI
import WorkerProtocol
import Yams

/// A task file that says what a machine runs, and reads nothing from the renter's computer.
///
/// It becomes an image, a start command and variables, so providers need not know it.
package struct Template {
  /// Its file, which has the machine, the variables and the `service` section.
  package private(set) var file: TaskFile
  /// Its name for people.
  package private(set) var title: String?
  /// What it is for, in a few words.
  package private(set) var summary: String?
  private var path: String?
  private var tokenVariable: String?
  private var folders: [String]?
  /// The command that starts its server; empty for none.
  package var run: String
  /// Where that listens.
  package var ports: [Int]

  /// - Parameter classes: those of the market.
  package init(_ yaml: [UInt8], classes: [NetworkDocument.GPUClassDocument]) throws {
    file = TaskFile(classes: classes)
    try file.read(yaml)
    guard !file.readsThisComputer else {
      throw TaskFileError(
        "a template cannot have workdir, file_mounts or volumes. Use downloads, or launch it as a task")
    }
    guard file.task.machineCount == 1 else { throw TaskFileError("a template is for one machine; remove num_nodes") }
    guard let machine = file.task.resources.first else {
      throw TaskFileError("this market has none of the template's accelerators")
    }
    run = file.task.run
    ports = machine.ports
    guard namesImage || !file.task.setup.isEmpty || !run.isEmpty else {
      throw TaskFileError("a template needs resources.image_id, downloads, setup or run")
    }
    try readToolSection()
    file.ignored.subtract(["service", "tool"])
    try check()
  }

  package var namesImage: Bool { file.task.resources.contains { $0.image != nil || $0.template != nil } }

  /// Whether it runs nothing.
  package var isOnlyImage: Bool { startCommand == nil }

  /// The values that its file gives to variables.
  package var defaults: [String: String] { file.variables.compactMapValues { $0 } }

  /// Its downloads and its setup, as commands that exit if those fail; nil without any. The subshell is no operand of
  /// `||`, where it would ignore `set -e`.
  package var preparation: String? {
    guard !file.task.setup.isEmpty else { return nil }
    return """
      (
      cd /workspace || exit
      \(file.task.setup)
      )
      p2pnode_status=$?
      [ $p2pnode_status = 0 ] || exit $p2pnode_status
      """
  }

  /// What runs after the preparation. A template with ports and no command runs its image's own.
  package var serverCommand: String? {
    guard !run.isEmpty else { return ports.isEmpty ? nil : ImageProgram.startCommand }
    return "cd /workspace\n" + run.replacing(/\n+$/, with: "")
  }

  package var startCommand: String? {
    let parts = [preparation, serverCommand].compactMap(\.self)
    return parts.isEmpty ? nil : parts.joined(separator: "\n")
  }

  /// Nil if it has no ports, variables or folders.
  ///
  /// - Parameter variables: those of the lease, which may override the template's.
  package func tool(with variables: [String: String]) -> LeaseTool? {
    guard !ports.isEmpty || !file.variables.isEmpty || folders != nil else { return nil }
    let settings = file.variables.filter { name, value in
      let isPublic = name == LeaseTool.modelVariable || (value != nil && value == variables[name])
      return isPublic && !file.secretNames.contains(name)
    }
    let needs = file.variables.filter { $0.value == nil || !settings.keys.contains($0.key) }
    var tool = LeaseTool(ports: ports)
    tool.title = file.task.run.isEmpty && file.task.resources[0].ports.isEmpty ? nil : title
    tool.path = path
    tool.tokenVariable = tokenVariable
    tool.folders = folders
    tool.settings = settings.isEmpty ? nil : settings.keys.sorted()
    tool.needs = needs.isEmpty ? nil : needs.keys.sorted()
    return tool
  }

  /// What a lease runs with it.
  ///
  /// - Parameter variables: the renter's, which win over its own.
  package func setup(software: SoftwareTable, variables: [String: String] = [:]) -> LeaseSetupDocument {
    let machine = file.task.resources[0]
    let all = defaults.merging(variables) { _, given in given }
    var setup = LeaseSetupDocument(
      image: machine.template.map { software[$0].name } ?? machine.image, command: startCommand, environment: all)
    setup.tool = tool(with: all)
    return setup
  }

  private mutating func readToolSection() throws {
    title = file.task.name.isEmpty ? nil : file.task.name
    guard let node = file.toolNode else { return }
    let fields = try file.section(node, "tool", known: ["title", "summary", "path", "token_variable", "folders"])
    title = try fields["title"].map { try file.text($0, "title") } ?? title
    summary = try fields["summary"].map { try file.text($0, "summary") }
    path = try file.value(of: "path", in: fields, allowed: "a path such as /lab") { LeaseTool.isPath($0) ? $0 : nil }
    tokenVariable = try fields["token_variable"].map { try file.text($0, "token_variable") }
    folders = try fields["folders"].map(file.list)?.map { node in
      try file.value(node, "folders", allowed: "folders below /workspace") { text in
        let folder = text.replacing(/^\/workspace\/|\/$/, with: "")
        return FileDownload.isAllowed(path: folder) ? folder : nil
      }
    }
  }

  private func check() throws {
    guard ports.count <= LeaseTool.maximumPorts else {
      throw TaskFileError("a template has \(ports.count) ports; allowed: at most \(LeaseTool.maximumPorts)")
    }
    for text in [title, summary].compactMap(\.self) where text.count > 100 || TerminalText.clean(text) != text {
      throw TaskFileError("the name, title or summary", is: text, allowed: "one line of up to 100 characters")
    }
    var variables = file.variables.mapValues { $0 ?? "" }
    if let tokenVariable { variables[tokenVariable] = "" }
    if let reserved = variables.keys.filter({ $0.hasPrefix(LeaseSetupDocument.reservedPrefix) }).min() {
      throw TaskFileError("a variable", is: reserved, allowed: "a name that does not begin with P2PNODE_")
    }
    do {
      for machine in file.task.resources { try LeaseSetupDocument(image: machine.image).check() }
      try setup(software: SoftwareTable(), variables: variables).check()
    } catch {
      throw TaskFileError("\(error)")
    }
  }
}

extension TaskFile {
  /// Gives a task a template's image, variables, downloads and setup. What it runs stays its own, and so does its machine
  /// if it describes one.
  package mutating func prepare(with template: Template) {
    let machine = template.file.task.resources[0]
    let anyMachine = TaskFile(classes: classes).task.resources
    var required = template.file.task.resources
    for index in required.indices {
      required[index].image = nil
      required[index].template = nil
      required[index].ports = []
    }
    if task.resources == anyMachine {
      task.resources = required
      accelerators = template.file.accelerators
    } else if required != anyMachine {
      ignored.insert("the template's resources, apart from its image")
    }
    for index in task.resources.indices where template.namesImage {
      task.resources[index].image = machine.image
      task.resources[index].template = machine.template
    }
    variables.merge(template.defaults.mapValues(Optional.some)) { own, _ in own }
    if let preparation = template.preparation { task.setup = preparation + "\n" + task.setup }
  }

  /// The task that runs a template's server.
  package init(serving template: Template) {
    self = template.file
    task.setup = template.preparation ?? ""
    task.run = template.serverCommand ?? ""
    for index in task.resources.indices { task.resources[index].ports = Array(template.ports.prefix(1)) }
  }
}
