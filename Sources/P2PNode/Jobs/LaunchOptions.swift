import ArgumentParser
import Foundation
import Jobs
import Market
import NodeAPI
import WorkerProtocol

extension LeaseTemplate: ExpressibleByArgument {}

/// What can be said of a task beside its file, and wins over that.
struct LaunchOptions: ParsableArguments {
  @Option(help: "How many GPUs, in each machine (default: 1).") var gpus: Int64?
  @Option(help: ArgumentHelp("How many machines, all of one provider (default: 1).", valueName: "count")) var nodes:
    Int?
  @Option(name: .customLong("class"), help: "Classes or models that will do, with commas between them (default: any).")
  var classes: String?
  @Option(
    name: .customLong("for"), help: ArgumentHelp("How long you expect it to take (default: 1h).", valueName: "span"))
  var work: String?
  @Option(help: ArgumentHelp("The most that it may cost (default: twice what is expected).", valueName: "amount"))
  var atMost: String?
  @Option(help: ArgumentHelp("How much is bought at a time (default: 30m).", valueName: "span")) var step: String?
  @Option(help: ArgumentHelp("After how long a silent machine is given up (default: 2m).", valueName: "span"))
  var patience: String?
  @Option(help: ArgumentHelp("Prefer machines in or near it, such as EU or FR.", valueName: "region")) var near: String?
  @Option(help: "The image (default: the provider's own).") var image: String?
  @Option(help: "The image of a template. Machines with a driver too old for it are left out.")
  var template: LeaseTemplate?
  @Option(help: ArgumentHelp("Only machines with this driver or a later one, such as 570.", valueName: "version"))
  var driver: String?
  @Option(help: ArgumentHelp("Only machines whose driver supports this CUDA, such as 12.8.", valueName: "version"))
  var cuda: String?
  @Option(help: ArgumentHelp("The fewest processor cores, for all GPUs together.", valueName: "count")) var cores:
    String?
  @Option(help: ArgumentHelp("The least main memory for all GPUs together, such as 64g.", valueName: "size"))
  var ram: String?
  @Option(help: ArgumentHelp("The least disk space for all GPUs together, such as 256g.", valueName: "size"))
  var disk: String?
  @Option(help: ArgumentHelp("The least download bandwidth of the provider, in Mbit/s.", valueName: "speed"))
  var bandwidth: String?
  @Flag(help: "Accept only measured figures, not those that a provider declares.") var probed = false
  @Option(help: ArgumentHelp("What to fetch, below the working directory (default: outputs).", valueName: "path"))
  var outputs: [String] = []
  @Option(
    name: [.long, .customLong("secret")],
    help: ArgumentHelp("A variable; without a value, that of this shell.", valueName: "name[=value]")) var env:
    [String] = []
  @Option(help: ArgumentHelp("Reach this port of the machine at 127.0.0.1.", valueName: "port")) var serve: [UInt16] =
    []

  static func span(_ text: String?, _ name: String, atLeast seconds: Int64 = 1) throws -> Int64? {
    guard let text else { return nil }
    guard let span = DurationText.parse(text), (seconds * 1000...3650 * 86_400_000).contains(span) else {
      throw JobError(name, is: text, allowed: "\(seconds)s to 3650d, such as 30m or 3h")
    }
    return span
  }

  static func amount(_ text: String, _ name: String) throws -> Int64 {
    guard let micros = TypedNumber.micros(text[...]), micros > 0 else {
      throw JobError(name, is: text, allowed: "more than 0, such as 12.50")
    }
    return micros
  }

  /// The whole task, with absolute sources, and its variables.
  func task(from file: TaskFile, environment: [String: String]) throws -> (JobTask, [String: String]) {
    var task = file.task
    let variables = try variables(of: file, environment: environment)
    if let nodes, !JobTask.machineCounts.contains(nodes) {
      throw JobError("--nodes", is: "\(nodes)", allowed: "1 to \(JobTask.machineCounts.upperBound)")
    }
    task.nodes = nodes ?? task.nodes
    // A shorter step could not be extended in time.
    task.workMs = try Self.span(work, "--for", atLeast: 30) ?? task.workMs
    task.stepMs = try Self.span(step, "--step", atLeast: 30) ?? task.stepMs
    task.patienceMs = try Self.span(patience, "--patience") ?? task.patienceMs
    task.near = try (near ?? task.near).map(Region.named)
    task.resources = try task.resources.map { try resources($0, file) }
    if let template { task.resources = try applying(template, to: task.resources, classes: file.classes) }
    task.outputs = try (outputs.isEmpty ? task.outputs : outputs).map { path in
      let parts = path.split(separator: "/").filter { $0 != "." }
      guard !parts.isEmpty, !parts.contains(".."), !"/~".contains(path.prefix(1)) else {
        throw JobError("an output", is: path, allowed: "a path below the working directory")
      }
      return parts.joined(separator: "/")
    }
    func filled(_ path: String) -> String {
      path.replacing(/\$\{?(\w+)\}?/) { variables[String($0.1)] ?? String($0.0) }
    }
    task.mounts = try task.mounts.map { mount in
      guard let source = LocalFiles.realPath(filled(mount.source).replacing(/^~/, with: UserHome.path)) else {
        throw JobError("a path to send", is: mount.source, allowed: "a file or a folder that exists")
      }
      let target = filled(mount.target)
      let isPlaced = target == JobTask.workdir || target.hasPrefix("/") || target.hasPrefix("~")
      return JobTask.Mount(
        source: source, target: isPlaced ? target.replacing(/^~/, with: ".") : "\(JobTask.workdir)/\(target)")
    }
    guard !task.run.isEmpty else {
      throw JobError("there is nothing to run; allowed: a task with `run`, or -- COMMAND")
    }
    return (task, variables)
  }

  private func resources(_ stated: JobTask.Resources, _ file: TaskFile) throws -> JobTask.Resources {
    var one = stated
    (one.gpus, one.image, one.ports) = (
      gpus ?? one.gpus, image ?? one.image, Set(one.ports + serve.map(Int.init)).sorted()
    )
    guard (1...4096).contains(one.gpus) else { throw JobError("--gpus", is: "\(one.gpus)", allowed: "1 to 4096") }
    try LeaseSetupDocument(image: one.image).check()
    one.required = try demand()
    if cores != nil { one.millicores = nil }
    if ram != nil { one.memoryBytes = nil }
    if disk != nil { one.diskBytes = 0 }
    guard let classes, classes != OrderRequest.anyClass else { return one }
    one.gpuClasses = try classes.components(separatedBy: ",").flatMap { name in
      let found = file.gpuClasses(named: name)
      guard !found.isEmpty else {
        throw JobError("--class", is: name, allowed: file.classes.map(\.id).joined(separator: ", "))
      }
      return found
    }
    return one
  }

  /// What the options require of a machine.
  private func demand() throws -> MachineDemand {
    let values: KeyValuePairs<MachineDemand.Figure, String?> = [
      .cores: cores, .memory: ram, .disk: disk, .bandwidth: bandwidth, .driver: driver, .cuda: cuda,
    ]
    var all = MachineDemand()
    all.isMeasuredOnly = probed
    for case (let figure, let text?) in values {
      guard let one = MachineDemand(figure, atLeast: text) else {
        throw JobError("--\(figure.word)", is: text, allowed: figure.allowed)
      }
      all = all.combined(with: one)
    }
    return all
  }

  /// The kinds of machines with a template's image, without the GPUs that it does not support.
  private func applying(
    _ template: LeaseTemplate, to resources: [JobTask.Resources], classes: [NetworkDocument.GPUClassDocument]
  ) throws -> [JobTask.Resources] {
    guard image == nil else { throw JobError("--template and --image both name an image; allowed: one of the two") }
    let supported = classes.filter(template.supports).map(\.id)
    let kinds = resources.map { stated in
      var one = stated
      one.image = template.image
      one.template = template
      one.gpuClasses = stated.gpuClasses.filter(supported.contains)
      return one
    }
    guard kinds.contains(where: { !$0.gpuClasses.isEmpty }) else {
      throw JobError(
        "the template \(template.rawValue) does not support these GPUs; allowed: \(supported.joined(separator: ", "))")
    }
    return kinds
  }

  /// A file gets a variable of this shell only when the command line names it, since a stranger will see the value.
  private func variables(of file: TaskFile, environment: [String: String]) throws -> [String: String] {
    var all = file.variables
    for word in env {
      let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      all[parts[0]] = .some(parts.count == 2 ? parts[1] : environment[word])
    }
    if let name = all.filter({ $1 == nil }).keys.min() {
      throw JobError("\(name) has no value; give it one with --env \(name)=VALUE")
    }
    let variables = all.compactMapValues { $0 }
    try LeaseSetupDocument(environment: variables).check()
    return variables
  }
}
