import CommandSupport
import Files
import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeFiles
import Programs
import Serving
import SystemPackage
import TaskFiles
import Workspaces

/// A task from its file and the options of `launch`, checked as far as that is possible without a machine.
struct TaskDraft {
  private(set) var task: JobTask
  let variables: [String: String]
  private(set) var warnings: [String] = []
  /// What is sent from this computer, without the buckets.
  var fileCount: Int { paths.count }
  private(set) var bytes: Int64 = 0
  private(set) var leftOut: [String] = []
  private var bytesByEntry: [String: Int64] = [:]
  /// The paths of the files that are sent.
  private var paths: [String] = []
  /// What the file says about a service, if the task is for one.
  private(set) var service = ServiceSection()
  /// Has the sources if the task comes from another computer.
  private(set) var upload: Upload?

  /// - Parameter server: a template that is the whole task, in the place of a file and a command.
  init(
    yaml: [UInt8]?, command: String?, server: Template? = nil, _ options: LaunchOptions, _ client: NodeClient,
    for requester: LaunchPlan.Requester
  ) async throws {
    try SSHHosts.requireSSH()
    for name in ["rsync", "git", "setpriv"] where Program.find(name) == nil {
      throw CommandFailure("\(name) is not installed; get it with: apt install rsync git util-linux")
    }
    let network = try await client.call(API.network)
    var file = TaskFile(classes: network.gpuClasses)
    if let server {
      file = TaskFile(serving: server)
    } else {
      try file.read(yaml ?? Array("workdir: .".utf8))
      file.task.run = command ?? file.task.run
      if let template = try options.loadTemplate(classes: network.gpuClasses) { file.prepare(with: template) }
    }
    guard yaml != nil || !file.task.run.isEmpty else {
      throw CommandFailure("there is nothing to run. Give a task file, or add: -- COMMAND")
    }
    switch requester {
    case .agent:
      file.resolveSources(with: try options.variables(of: file, environment: [:]))
      (task, variables) = try options.task(from: file, environment: [:])
      try file.refuseCredentials(of: "an agent's task")
      try checkSources(below: FileManager.default.currentDirectoryPath)
    case .user(let isDryRun), .service(let isDryRun):
      let computer = User.rentersComputer
      guard computer.hasNode || (options.serve.isEmpty && file.task.resources.allSatisfy(\.ports.isEmpty)) else {
        throw CommandFailure("a team's node forwards no ports of a job. Use: p2pnode open LEASE --port PORT")
      }
      let environment = try computer.environment(for: options.env)
      let known = try options.variables(of: file, environment: environment)
      file.resolveSources(with: known)
      let received = try computer.upload(&file, variables: known, to: DataDirectory(path: client.dataDirectory))
      (task, variables) = try options.task(from: file, environment: environment)
      task.terminalColumns = Terminal.width
      upload = received
      guard received == nil else { break }
      try checkSources(below: "/")
      var sources = TaskSources(variables: variables, isDirect: options.directBuckets, isDryRun: isDryRun)
      try await sources.add(from: file, to: &task)
      warnings = sources.warnings
    }
    if yaml != nil {
      let requirements = try requirements()
      warnings += task.provideAsSkyPilot(among: file.classes, software: try .load(), requirements: requirements)
    }
    if !options.unchecked { try checkNeeds() }
    if case .service = requester {
      service = try file.readService()
    } else {
      try await checkPorts(in: client.dataDirectory)
    }
    try measure(without: client.dataDirectory, isUnchecked: options.unchecked)
    warnings = Self.warnings(about: file, isFromUser: yaml != nil, options) + warnings
    if let upload {
      upload.rename(&task.mounts)
      warnings = warnings.map(upload.renamed(in:))
    }
  }

  /// Keeps to the machines whose disk and GPUs are large enough for a model.
  mutating func makeRoom(forModel model: String, mayAddGPUs: Bool, classes: [NetworkDocument.GPUClassDocument]) {
    guard let size = ModelSize(ofModel: model) else {
      return warnings.append("The model's name does not give its size. Make room for it with --gpus and --disk.")
    }
    var kind = task.resources[0]
    let estimate = "By its name, the model has about \(size.gigabytes) GB of weights"
    if kind.required?.diskMib == nil {
      kind.diskBytes = size.diskBytes
      warnings.append("\(estimate), so it needs \(ByteText.format(size.diskBytes)) of disk. --disk changes that.")
    }
    let kinds = size.machines(like: kind, mayAddGPUs: mayAddGPUs, among: classes)
    if kinds.isEmpty {
      warnings.append("\(estimate), which do not fit into these GPUs. Unless vLLM's options shrink it, change --gpus.")
    }
    task.resources = kinds.isEmpty ? [kind] : kinds
  }

  /// A hash that changes with the variables and the files; nil if the task has buckets.
  var inputsHash: String? {
    guard task.buckets == nil else { return nil }
    let files = paths.sorted().map { path in
      let status = Stat(ofEntry: path)?.rawValue ?? stat()
      return "\(path) \(status.st_size) \(status.st_mode) \(status.st_mtim.tv_sec) \(status.st_mtim.tv_nsec)"
    }
    let entries = variables.map { "\($0)=\($1)" }.sorted() + files
    return (Blake2b.hash(Array(entries.joined(separator: "\0").utf8)) as Digest).hex
  }

  private static func warnings(about file: TaskFile, isFromUser: Bool, _ options: LaunchOptions) -> [String] {
    var warnings = file.allWarnings
    if isFromUser, file.accelerators.isEmpty, options.gpus == nil, options.classes == nil {
      warnings.append("The task asks for no GPU. This market only sells machines with GPUs, so you pay for one anyway.")
    }
    return warnings
  }

  /// The `requirements.txt` in the task's working directory; empty without one.
  private func requirements() throws -> String {
    guard let workdir = task.mounts.first(where: { $0.target == JobTask.workdir }) else { return "" }
    return String(decoding: try WholeFile.readIfPresent(workdir.source + "/requirements.txt") ?? [], as: UTF8.self)
  }

  /// Refuses what would fail only after the purchase.
  private func checkNeeds() throws {
    guard let (line, reason) = TaskNeeds(task).impossibleLine else { return }
    throw CommandFailure("the task runs `\(line.excerpt)`, but \(reason). To launch it anyway, add --unchecked")
  }

  /// Lists the files, and requires a disk that has room for them.
  private mutating func measure(without secret: String, isUnchecked: Bool) throws {
    var workdir: [String]?
    var heldBack: [String] = []
    var privateKeys = variables.filter { SecretFile.hasPrivateKey($0.value) }.keys.sorted().map { "$" + $0 }
    for mount in task.mounts {
      let files = try upload == nil ? LocalFiles(mount.source, without: secret) : LocalFiles(uploaded: mount.source)
      paths += files.names?.map { "\(mount.source)/\($0)" } ?? [mount.source]
      bytes += files.bytes
      let sources = Set(task.mounts.map(\.source))
      heldBack += files.secrets.filter { !sources.contains("\(mount.source)/\($0)") }
      leftOut += try files.leftOut()
      if mount.target == JobTask.workdir { workdir = files.names }
      if files.names == nil, LocalFiles.isPrivateKey(mount.source) { privateKeys.append(mount.source) }
      bytesByEntry.merge(files.names == nil ? [mount.target: files.bytes] : files.bytesByEntry, uniquingKeysWith: +)
      let unnamed = files.mountPoints.filter { !sources.contains("\(mount.source)/\($0)") }
      if !unnamed.isEmpty {
        warnings.append(
          "These folders are other file systems, and are not sent: \(unnamed.sorted().excerpt). "
            + "To send one, add it to `file_mounts`.")
      }
      guard !files.brokenLinks.isEmpty else { continue }
      warnings.append(
        "These links point outside \(mount.source), and will be broken on the machine: \(files.brokenLinks.excerpt). "
          + "Add their targets to `file_mounts`.")
    }
    if !heldBack.isEmpty {
      warnings.append(
        "These secrets stay on your computer: \(heldBack.namedSecrets). To send one, name that "
          + "file in `file_mounts`. To pass only variables, use --env or --env-file.")
    }
    if !privateKeys.isEmpty {
      warnings.append(
        "Warning: this sends a private key to the provider, who can copy it and use it as you: \(privateKeys.excerpt). "
          + "Leave it out, or make a key for this job and revoke it afterwards.")
    }
    let scripts = try paths.filter { try WindowsScripts.converted($0) != nil }.map {
      URL(fileURLWithPath: $0).lastPathComponent
    }
    if !scripts.isEmpty { warnings.append("These scripts are sent with Linux's line ends: \(scripts.excerpt).") }
    if !isUnchecked, let path = WindowsScripts.backslashedPath(in: task.setup + "\n" + task.run, files: workdir ?? []) {
      throw CommandFailure(
        "the machine runs Linux, so write \(path.meant) instead of \(path.typed). To launch it anyway, add --unchecked")
    }
    if upload == nil { try checkRoomForCopies(in: secret) }
    warnings += TaskWarnings.all(for: task, workdir: workdir)
    let dataBytes = bytes + (task.buckets ?? []).map(\.bytes).reduce(0, +)
    for index in task.resources.indices { task.resources[index].dataBytes = dataBytes }
  }

  /// What to tell a user whose files may be too large; nil if they are small.
  var sizeAdvice: String? {
    guard bytes >= 100_000_000 else { return nil }
    let largest = bytesByEntry.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(3)
    let list = largest.map { "\($0.key) (\(ByteText.format($0.value)))" }.joined(separator: ", ")
    return "The upload has \(ByteText.format(bytes)), most of it in \(list). To send less, list folders in .skyignore"
  }

  /// A job keeps a copy of its files in the node's directory. Files that an earlier job has there take no further room, so
  /// only those that could never fit are refused.
  private func checkRoomForCopies(in directory: String) throws {
    var system = statvfs()
    guard let sizeAdvice, statvfs(directory, &system) == 0 else { return }
    let freeBytes = Int64(clamping: Int128(system.f_bavail) * Int128(system.f_frsize))
    guard bytes > freeBytes else { return }
    let used = try Program.outcome(of: "du", ["--summarize", "--bytes", directory], within: .seconds(60))
    let storedBytes = Int64(String(decoding: used.output, as: UTF8.self).prefix(while: \.isNumber)) ?? 0
    guard bytes > freeBytes + storedBytes else { return }
    throw CommandFailure(
      "\(directory) has \(ByteText.format(freeBytes)) free for a copy of the job's files. \(sizeAdvice)")
  }

  private func checkSources(below folder: String) throws {
    for mount in task.mounts {
      guard LocalFiles.isPath(mount.source, in: folder) else {
        throw CommandFailure("cannot upload \"\(mount.source.excerpt)\": it is outside \(folder)")
      }
      guard !LocalFiles.isPath(LocalFiles.realPath(UserHome.path) ?? "/", in: mount.source) else {
        throw CommandFailure(
          "cannot upload \"\(mount.source.excerpt)\": it includes your whole home. Use a project folder")
      }
    }
  }

  private mutating func checkPorts(in folder: String) async throws {
    let localPorts = Set(task.resources.flatMap(\.forwards).map(\.local)).sorted()
    let tunnelPorts = try TunnelPorts()
    warnings += localPorts.compactMap(tunnelPorts.warning(aboutServing:))
    let requests = localPorts.map { PortForwards.Request(remote: $0, candidates: $0...$0) }
    warnings += try await PortForwards.open(requests, in: folder) { $0.warnings }
  }
}
