import ArgumentParser
import CommandSupport
import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeFiles
import TaskFiles

/// What an agent can do. It sees only the jobs of its token.
enum MCPTool: String, CaseIterable {
  case quote, launch, status, logs, results, stop, curve, position

  private typealias Parameter = (name: String, type: String, text: String)

  private var summary: String {
    switch self {
    case .quote:
      "Shows a task's cost, provider, machine, and expected start and end. Buys nothing."
    case .launch:
      "Rents GPUs, starts a task and returns its job immediately. If a machine fails, "
        + "the task restarts on another one with its outputs so far."
    case .status: "Shows a job's state. Without a job, lists all jobs and the remaining budget."
    case .logs: "Shows the end of a job's log."
    case .results: "Lists a job's downloaded outputs, or returns the first 64 KiB of one as text."
    case .stop:
      "Sends SIGTERM to the task, downloads its outputs and ends the job. The answer has its cost."
    case .curve: "Shows prices and free GPUs for each of the next 14 days in UTC."
    case .position: "Shows the hours that the token holds or has sold, with their cost and value."
    }
  }

  private var parameters: [Parameter] {
    let job: Parameter = ("job", "string", "The job's id.")
    return switch self {
    case .quote, .launch:
      [
        ("command", "string", "A shell command. Without a task, it runs in a copy of the current directory."),
        ("task", "string", "The text of a SkyPilot task in YAML."), ("gpus", "integer", "How many GPUs; 1 by default."),
        ("gpu_class", "string", "GPU classes or models, separated by commas, such as h100,a100-80g."),
        (
          "duration", "string",
          "The expected run time, such as 20m; 1h by default. If given, that much time is bought in advance."
        ),
        ("at_most", "number", "The job's budget; twice the expected cost by default."),
        ("max_price", "number", "The highest hourly price of a machine; five times the reference price by default."),
        ("image", "string", "A container image."), ("near", "string", "A region to prefer, such as EU."),
        ("template", "string", "Instead of an image: \(ShippedTemplates.names.joined(separator: ", "))."),
        ("probed", "boolean", "Whether the required figures must be measured, not declared by the provider."),
        ("interruptible", "boolean", "Also accept cheaper hours that the provider can take back after a notice."),
        ("outputs", "string", "The file or folder to download, or a list of them; new files by default."),
        ("env", "object", "Environment variables."), ("name", "string", "The job's name."),
        ("resume", "string", "The id of an earlier job, with whose outputs this one starts."),
        ("nodes", "integer", "How many machines; 1 by default."),
        ("python", "string", "A version of Python to install."),
        ("sweep", "string", "A name that groups jobs."),
        ("max_running", "integer", "Start only while fewer jobs of the same sweep are running."),
        ("step", "string", "How much time to buy at once; 30m by default."),
        ("unattended", "string", "How long the job must keep running while the node is off."),
        ("grace", "string", "The time between SIGTERM and SIGKILL."),
        ("patience", "string", "How long to wait for an unresponsive machine; 2m by default."),
        ("new_machine", "boolean", "Do not reuse a machine that an earlier job has paid for."),
        ("partial_market", "boolean", "Buy even while the node is catching up with the market."),
        ("unchecked", "boolean", "Launch even if the task seems to need what no machine has."),
      ] + MachineDemand.Figure.allCases.map(Self.parameter(requiring:))
    case .status: [job, ("wait_seconds", "integer", "How long to wait for the job to end, at most 50.")]
    case .results: [job, ("file", "string", "One of the listed names.")]
    case .logs, .stop: [job]
    case .curve:
      [
        ("gpu_class", "string", "A class's id; all classes with orders by default."),
        ("gpus", "integer", "How many GPUs to price; 1 by default."),
      ]
    case .position: [("tag", "string", "Count only the orders with this tag.")]
    }
  }

  private static func parameter(requiring figure: MachineDemand.Figure) -> Parameter {
    let requirement = figure.requirement
    let type =
      switch requirement.kind {
      case .count: "integer"
      case .amount: "number"
      case .size, .version: "string"
      }
    return (requirement.word.replacing("-", with: "_"), type, requirement.help)
  }

  /// The option of `launch` that a parameter stands for.
  private static func option(for parameter: String) -> String {
    "--" + (["gpu_class": "class", "duration": "for"][parameter] ?? parameter.replacing("_", with: "-"))
  }

  /// The tool as `tools/list` describes it.
  var definition: JSONValue {
    var properties: [String: JSONValue] = [:]
    for parameter in parameters {
      properties[parameter.name] = ["type": .string(parameter.type), "description": .string(parameter.text)]
    }
    let needsJob = [.logs, .results, .stop].contains(self)
    let isReadOnly = self != .launch && self != .stop
    let schema: JSONValue = [
      "type": "object", "additionalProperties": .boolean(false), "required": .strings(needsJob ? ["job"] : []),
      "properties": .object(properties),
    ]
    return [
      "name": .string(rawValue), "description": .string(summary), "inputSchema": schema,
      "annotations": ["readOnlyHint": .boolean(isReadOnly)],
    ]
  }

  /// An argument's values as they would be typed on the command line. A null is the same as no argument.
  private func words(of value: JSONValue, named name: String) throws -> [String] {
    switch value {
    case .null: return []
    case .string(let text): return [text]
    case .integer(let number): return [String(number)]
    case .number(let number): return [String(number)]
    case .boolean(let isSet) where isFlag(name) || name == "env": return [String(isSet)]
    case .array(let items) where name == "outputs": return try items.flatMap { try words(of: $0, named: name) }
    case .object(let variables) where name == "env":
      return try variables.flatMap { key, value in try words(of: value, named: name).map { "\(key)=\($0)" } }
    case .boolean, .array, .object:
      throw CommandFailure("the argument \"\(name.excerpt)\" must be a string or a number")
    }
  }

  private func isFlag(_ name: String) -> Bool { parameters.contains { $0.name == name && $0.type == "boolean" } }

  private func launchOptions(_ arguments: [String: [String]]) throws -> LaunchOptions {
    let options = try arguments.flatMap { name, values -> [String] in
      guard isFlag(name), let text = values.first else { return values.map { "\(Self.option(for: name))=\($0)" } }
      guard let isSet = Bool(text) else { throw CommandFailure(name, is: text, allowed: "true or false") }
      return isSet ? [Self.option(for: name)] : []
    }
    return try LaunchOptions.parse(options)
  }

  func call(_ given: [String: JSONValue], _ client: NodeClient) async throws -> String {
    var lists: [String: [String]] = [:]
    for (name, value) in given {
      if case let values = try words(of: value, named: name), !values.isEmpty { lists[name] = values }
    }
    let arguments = lists.compactMapValues(\.first)
    if let other = Set(arguments.keys).subtracting(parameters.map(\.name)).min() {
      throw CommandFailure("an argument", is: other, allowed: parameters.map(\.name).joined(separator: ", "))
    }
    if self == .position {
      return try NodeJSON.text(try await client.call(API.position, query: ["tag": arguments["tag"]]))
    }
    if self == .curve {
      let query: APIRequest.Query = ["gpu_class": arguments["gpu_class"], "gpus": arguments["gpus"]]
      return try NodeJSON.text(try await client.call(API.curve, query: query))
    }
    if self == .quote || self == .launch {
      let (yaml, command) = (lists.removeValue(forKey: "task")?.first, lists.removeValue(forKey: "command")?.first)
      let options = try launchOptions(lists)
      if let name = options.template, !ShippedTemplates.names.contains(name) {
        // An agent may read only its project's files.
        throw CommandFailure("template", is: name, allowed: ShippedTemplates.names.joined(separator: ", "))
      }
      let plan = try await LaunchPlan(
        yaml: yaml.map { Array($0.utf8) }, command: command, options, client, for: .agent)
      // The client would never learn of a job that is launched after it has cancelled the call.
      try Task.checkCancellation()
      return try self == .quote ? NodeJSON.text(plan.document) : NodeJSON.text(JobDocument(plan.launch().job()))
    }
    guard let token = try await client.ownToken() else { throw CommandFailure("this tool needs an API token") }
    let directory = DataDirectory(path: client.dataDirectory)
    let listing = try JobsDocument(in: directory)
    let own = listing.visible(to: token.name).jobs
    if self == .status, arguments["job"] == nil {
      return try NodeJSON.text(Overview(token: token, jobs: own, unreadableJobs: listing.unreadable?.count))
    }
    guard let id = arguments["job"].map({ JobID($0) }), own.contains(where: { $0.id == id }) else {
      throw CommandFailure("there is no job \"\((arguments["job"] ?? "").excerpt)\"; call status to list the jobs")
    }
    let folder = JobFolder(id, in: directory)
    switch self {
    case .logs: return try folder.logTail(bytes: 16_384)
    case .results: return try Self.results(of: folder.job(), file: arguments["file"])
    case .stop: try await folder.stop()
    case .status, .quote, .launch, .curve, .position:
      try await folder.wait(seconds: max(0, min(Int(arguments["wait_seconds"] ?? "") ?? 0, 50)))
    }
    return try NodeJSON.text(folder.document())
  }

  private struct Overview: Encodable {
    let token: TokenDocument
    let jobs: [JobDocument]
    /// Only their number, since they may belong to other tokens.
    let unreadableJobs: Int?
  }

  private static func results(of job: Job, file: String?) throws -> String {
    guard let file else { return try NodeJSON.text(ResultFolder(of: job).files().map(\.name)) }
    guard let found = ResultName.candidates(for: file).lazy.compactMap(ResultFolder(of: job).open).first else {
      throw CommandFailure("there is no output \"\(file.excerpt)\"; call results without a file to list them")
    }
    return String(decoding: try found.file.read(upToCount: 64 << 10) ?? Data(), as: UTF8.self)
  }
}
