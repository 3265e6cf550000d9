import ArgumentParser
import CommandSupport
import Foundation
import Jobs
import Market
import NodeAPI
import NodeFiles
import TaskFiles
import WorkerProtocol

extension ArgumentHelp {
  static var interruptible: ArgumentHelp { "Also accept cheaper hours that the provider can take back after a notice." }

  static var variable: ArgumentHelp {
    ArgumentHelp(
      "Set an environment variable. Without a value, it is copied from this shell.", valueName: "name[=value]")
  }

  static var variableFile: ArgumentHelp {
    ArgumentHelp("A file with NAME=VALUE lines. --env takes precedence.", valueName: "file")
  }

  static var maxPrice: ArgumentHelp {
    ArgumentHelp(
      "The maximum hourly price of a machine (default: five times the reference price).", valueName: "amount")
  }
}

/// What can be said of a task beside its file, and wins over that.
package struct LaunchOptions: ParsableArguments {
  @Option(help: "The job's name (default: the task's, or its last command).") var name: String?
  @Option(help: ArgumentHelp("List, limit and stop the job with others of this name.", valueName: "name"))
  var sweep: String?
  @Option(help: ArgumentHelp("Start only while fewer jobs of the same sweep are running.", valueName: "count"))
  var maxRunning: Int?
  @Option(help: "GPUs per machine, optionally with a model, such as 2 or H100:8 (default: 1).")
  var gpus: String?
  @Option(help: ArgumentHelp("The number of machines, all from one provider (default: 1).", valueName: "count"))
  var nodes: Int?
  @Option(name: .customLong("class"), help: "Acceptable GPU classes or models, separated by commas (default: any).")
  var classes: String?
  @Option(
    name: .customLong("for"), help: ArgumentHelp("How long you expect it to take (default: 1h).", valueName: "span"))
  var work: String?
  @Option(help: ArgumentHelp("The job's budget (default: twice the expected cost of firm hours).", valueName: "amount"))
  var atMost: String?
  @Option(help: .maxPrice) var maxPrice: String?
  @Option(help: ArgumentHelp("How much time to buy at once (default: 30m).", valueName: "span")) var step: String?
  @Option(
    help: ArgumentHelp(
      "How long the job must keep running while your node is off; 0 turns this off (default: --for, or one step).",
      valueName: "span"))
  var unattended: String?
  @Option(
    help: ArgumentHelp(
      "The time between SIGTERM and SIGKILL (default: 1m, or most of an interruption's notice).", valueName: "span"))
  var grace: String?
  @Option(help: ArgumentHelp("Start with the outputs of an earlier job.", valueName: "job")) var resume: String?
  @Flag(help: "Rent a new machine instead of reusing one that an earlier job has paid for.") var newMachine = false
  @Flag(help: .interruptible) var interruptible = false
  @Flag(help: .partialMarket) var partialMarket = false
  @Flag(help: "Let the machine access the task's buckets directly, with credentials that you pass with --env.")
  var directBuckets = false
  @Option(
    help: ArgumentHelp(
      "How long to wait for an unresponsive machine before replacing it (default: 2m).", valueName: "span"))
  var patience: String?
  @Option(help: ArgumentHelp("Prefer machines in or near this region, such as EU or FR.", valueName: "region"))
  var near: String?
  @Option(help: "The container image (default: the provider's).") var image: String?
  @Option(help: .template("Start with a template's image, downloads and setup.")) var template: String?
  @Option(
    help: ArgumentHelp(
      "The version of Python to install (default: \(TaskTools.usualPython) for a task file that uses pip and names no image).",
      valueName: "version"))
  var python: String?
  @Flag(help: "Launch a task even if it seems to need what no machine here has.") var unchecked = false
  @OptionGroup var machine: MachineOptions
  @Option(
    help: ArgumentHelp(
      "A path to download, relative to the working directory (default: outputs, and other new files).",
      valueName: "path"))
  var outputs: [String] = []
  @Option(name: [.long, .customLong("secret")], help: .variable) var env: [String] = []
  @Option(help: .variableFile) var envFile: UserPath?
  @Option(help: ArgumentHelp("Forward this port of the machine to 127.0.0.1.", valueName: "[local:]port"))
  var serve: [String] = []

  package static func span(_ text: String?, _ name: String, atLeast seconds: Int64 = 1) throws -> TimeSpan? {
    guard let text else { return nil }
    guard let span = DurationText.parse(text), (seconds * 1000...3650 * 86_400_000).contains(span) else {
      throw CommandFailure(name, is: text, allowed: "\(seconds)s to 3650d, such as 30m or 3h")
    }
    return span
  }

  package static func amount(_ text: String, _ name: String) throws -> Int64 {
    guard let micros = TypedNumber.micros(text[...]), micros > 0 else {
      throw CommandFailure(name, is: text, allowed: "more than 0, such as 12.50")
    }
    return micros
  }

  package init() {}

  /// Notes how a job waits for its machine.
  func configureQueueing(of job: inout Job) throws {
    if let sweep, sweep.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9._-]{0,63}/) == nil {
      throw CommandFailure("--sweep", is: sweep, allowed: "up to 64 letters, digits, dots, hyphens and underscores")
    }
    if let maxRunning, maxRunning < 1 {
      throw CommandFailure("--max-running", is: "\(maxRunning)", allowed: "1 or more")
    }
    job.isQueued = true
    job.sweep = sweep
    job.maximumRunning = maxRunning
    job.wantsNewMachine = newMachine
  }

  /// The whole task, with absolute sources, and its variables.
  func task(from file: TaskFile, environment: [String: String]) throws -> (JobTask, [String: String]) {
    var task = file.task
    let variables = try variables(of: file, environment: environment)
    if let nodes, !JobTask.machineCounts.contains(nodes) {
      throw CommandFailure("--nodes", is: "\(nodes)", allowed: "1 to \(JobTask.machineCounts.upperBound)")
    }
    task.nodes = nodes ?? task.nodes
    task.name = name ?? task.name
    if let python, python.wholeMatch(of: /3\.[0-9]{1,2}/) == nil {
      throw CommandFailure("--python", is: python, allowed: "a version such as 3.12")
    }
    task.python = python
    task.partialMarket = partialMarket
    // A shorter step could not be extended in time.
    task.workMs = try Self.span(work, "--for", atLeast: 30) ?? task.workMs
    task.stepMs = try Self.span(step, "--step", atLeast: 30) ?? task.stepMs
    task.patienceMs = try Self.span(patience, "--patience") ?? task.patienceMs
    task.unattendedMs = try unattendedMs(of: task)
    task.statedGraceMs = try graceMs(of: task)
    task.near = try (near ?? task.near).map(Region.named)
    task.resources = try task.resources.map { try resources($0, file) }
    task.resources.removeAll(where: \.gpuClasses.isEmpty)
    guard !task.resources.isEmpty else {
      throw CommandFailure(
        "this market has none of the task's accelerators. Choose another with --class; `p2pnode classes` lists them.")
    }
    // A task without `run` only prepares its machine, which then stays for a shell.
    for index in task.resources.indices where task.run.isEmpty && task.resources[index].idleMs == 0 {
      task.resources[index].idleMs = .max
    }
    let priceLimit = try maxPrice.map { try Self.amount($0, "--max-price") }
    for index in task.resources.indices where priceLimit != nil { task.resources[index].hourlyMicros = priceLimit }
    task.resources = try resolvingStockImages(of: task.resources, classes: file.classes)
    task.outputs = try (outputs.isEmpty ? task.outputs : outputs).map { path in
      let parts = path.split(separator: "/").filter { $0 != "." }
      guard !parts.isEmpty, !parts.contains(".."), !"/~".contains(path.prefix(1)) else {
        throw CommandFailure("the output \"\(path.excerpt)\" must be a path inside the working directory")
      }
      return parts.joined(separator: "/")
    }
    task.mounts = try task.mounts.map { mount in
      let path = mount.source.filled(with: variables).replacing(/^~/, with: UserHome.path)
      guard let source = LocalFiles.realPath(path) else {
        throw CommandFailure("cannot upload \"\(mount.source.excerpt)\": no such file or folder")
      }
      return JobTask.Mount(source: source, target: JobTask.Mount.target(from: mount.target.filled(with: variables)))
    }
    return (task, variables)
  }

  /// Without `--for`, nothing is known of the task's length, so no more than a step is bought ahead.
  private func unattendedMs(of task: JobTask) throws -> TimeSpan? {
    guard unattended != "0" else { return nil }
    return try Self.span(unattended, "--unattended") ?? (work == nil ? task.stepMs : task.workMs)
  }

  private func graceMs(of task: JobTask) throws -> TimeSpan? {
    guard let span = try Self.span(grace, "--grace") else { return nil }
    guard span <= task.longestGraceMs else {
      let longest = DurationText.format(task.longestGraceMs / 1000 * 1000)
      throw CommandFailure("--grace", is: grace ?? "", allowed: "1s to \(longest), a sixth of --step and of --for")
    }
    return span
  }

  private func resources(_ stated: JobTask.Resources, _ file: TaskFile) throws -> JobTask.Resources {
    let request = try gpus.map { try GPURequest($0, name: "--gpus") }
    let forwards = try serve.map(Self.forward)
    let mapped = forwards.filter { $0.local != $0.remote }
    let samePorts = stated.ports + forwards.filter { $0.local == $0.remote }.map(\.local)
    var one = stated
    one.gpus = request?.count ?? one.gpus
    if let image {
      one.image = image
      one.template = nil
    }
    if interruptible { one.interruptible = true }
    one.ports = Set(samePorts).subtracting(mapped.map(\.remote)).sorted()
    one.mappedPorts = mapped.isEmpty ? nil : mapped
    try LeaseSetupDocument(image: one.image).check()
    one.required = try machine.demand()
    if machine.cores != nil { one.millicores = nil }
    if machine.ram != nil { one.memoryBytes = nil }
    if machine.disk != nil { one.diskBytes = 0 }

    guard request?.model == nil || classes == nil else {
      throw CommandFailure("--gpus and --class both name a model; use one of them")
    }
    guard let names = classes ?? request?.model, names != OrderRequest.anyClass else { return one }
    one.gpuClasses = try names.components(separatedBy: ",").flatMap { name in
      let found = AcceleratorName(name).matches(among: file.classes)
      guard !found.isEmpty else {
        let near = NearestWord.question(for: name, among: AcceleratorName.models(of: file.classes))
        throw CommandFailure(
          "the GPU", is: name, allowed: "one that `p2pnode classes` lists" + (near.map { "; \($0)" } ?? ""))
      }
      return found
    }
    return one
  }

  private static func forward(_ text: String) throws -> JobTask.PortForward {
    let ports = text.components(separatedBy: ":").map { Int(UInt16($0) ?? 0) }
    guard ports.count <= 2, !ports.contains(0), let local = ports.first, let remote = ports.last else {
      throw CommandFailure("--serve", is: text, allowed: "a port, or LOCAL:REMOTE such as 8080:80")
    }
    return JobTask.PortForward(local: local, remote: remote)
  }

  /// The template that the options name.
  func loadTemplate(classes: [NetworkDocument.GPUClassDocument]) throws -> Template? {
    guard let loaded = try template.map({ try Template(named: $0, classes: classes) }) else { return nil }
    guard image == nil || !loaded.isOnlyImage else {
      throw CommandFailure("--template and --image both name an image; use one of them")
    }
    return loaded
  }

  /// The kinds of machines with the table's images, without the GPUs that those do not support.
  private func resolvingStockImages(
    of resources: [JobTask.Resources], classes: [NetworkDocument.GPUClassDocument]
  ) throws -> [JobTask.Resources] {
    guard let first = resources.compactMap(\.template).first else { return resources }
    let software = try SoftwareTable.load()
    func supportedClasses(_ name: StockImage) -> [String] { classes.filter(software[name].supports).map(\.id) }
    let kinds = resources.map { stated in
      guard let name = stated.template else { return stated }
      var one = stated
      one.image = software[name].name
      one.gpuClasses = stated.gpuClasses.filter(supportedClasses(name).contains)
      return one
    }
    guard kinds.contains(where: { !$0.gpuClasses.isEmpty }) else {
      let supported = supportedClasses(first).joined(separator: ", ")
      throw CommandFailure("the template \(first.rawValue) does not support these GPUs; it supports \(supported)")
    }
    return kinds
  }

  /// A file gets a variable of this shell only when the command line names it, since a stranger will see the value.
  func variables(of file: TaskFile, environment: [String: String]) throws -> [String: String] {
    var all = file.variables
    if let envFile { all.merge(try EnvironmentFile.read(envFile)) { $1 } }
    for word in env {
      let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      all[parts[0]] = .some(parts.count == 2 ? parts[1] : environment[word])
    }
    if let name = all.filter({ $1 == nil }).keys.min() {
      throw CommandFailure("\(name) has no value; give it one with --env \(name)=VALUE")
    }
    let variables = all.compactMapValues { $0 }
    try LeaseSetupDocument(environment: variables).check()
    return variables
  }
}
