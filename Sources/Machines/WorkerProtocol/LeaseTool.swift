/// What a lease's start command serves. It travels in a variable, which providers ignore.
public struct LeaseTool: Codable, Hashable, Sendable {
  /// The variable that has it, as JSON.
  public static let variable: String = "P2PNODE_TOOL"
  /// The most ports that are forwarded.
  public static let maximumPorts: Int = 10
  /// The variable that names a template's model.
  public static let modelVariable: String = "MODEL"

  /// Its name for people; nil unless it is from a template.
  public var title: String?
  /// Where it listens, on the container's loopback address.
  public var ports: [Int]
  /// The path to open on the first port.
  public var path: String?
  /// The variable that gets a random token, which the URL then has as `token`.
  public var tokenVariable: String?
  /// The variables that are no secret, and that a workspace therefore remembers.
  public var settings: [String]?
  /// The variables without which it does not start.
  public var needs: [String]?
  /// Where it looks for models, relative to `/workspace`. The first is the usual one.
  public var folders: [String]?

  public init(ports: [Int]) { self.ports = ports }

  /// Whether a path can be appended to an address, and shown, as it is.
  public static func isPath(_ text: String) -> Bool { text.wholeMatch(of: /\/[A-Za-z0-9._~\/?=&%-]{0,200}/) != nil }

  fileprivate var isValid: Bool {
    let hasValidPorts = ports.count <= Self.maximumPorts && ports.allSatisfy((1...65_535).contains)
    return hasValidPorts && path.map(Self.isPath) != false && (folders ?? []).allSatisfy(FileDownload.isAllowed)
  }

  /// A setup that version 0.2.0 has stored has only the command of a template.
  fileprivate init?(releasedCommand command: String) {
    if command.contains("jupyter lab --allow-root --no-browser --ip 127.0.0.1 --port 8888") {
      self.init(ports: [8888])
      title = "JupyterLab"
      path = "/lab"
      tokenVariable = "JUPYTER_TOKEN"
    } else if command.contains(#"vllm serve "${MODEL:?name one with: env MODEL=NAME}" --host 127.0.0.1 --port 8000"#) {
      self.init(ports: [8000])
      title = "vLLM"
      path = "/v1"
      needs = [Self.modelVariable]
    } else {
      return nil
    }
  }
}

extension LeaseSetupDocument {
  /// What the start command serves; nil if that is not known.
  public var tool: LeaseTool? {
    get {
      guard let json = environment?[LeaseTool.variable] else {
        return command.flatMap(LeaseTool.init(releasedCommand:))
      }
      guard let stated = try? WorkerJSON.decode(LeaseTool.self, from: json.utf8), stated.isValid else { return nil }
      return stated
    }
    set {
      let line = newValue.flatMap { try? WorkerJSON.line($0) }
      setVariable(LeaseTool.variable, to: line.map { String(decoding: $0.dropLast(), as: UTF8.self) })
    }
  }

  /// The variables that a workspace's next rental starts with. The others may be secret.
  public var rememberedEnvironment: [String: String]? {
    let names = [LeaseTool.variable] + (tool?.settings ?? [])
    let remembered = (environment ?? [:]).filter { names.contains($0.key) }
    return remembered.isEmpty ? nil : remembered
  }

  /// The names of the variables that may be secret: all but those, and the ones that nodes set for each other.
  public var secretVariables: Set<String> {
    let others = Set((environment ?? [:]).keys).subtracting((rememberedEnvironment ?? [:]).keys)
    return others.filter { !$0.hasPrefix(Self.reservedPrefix) }
  }

  /// Sets variables that the renter has typed. Those may be secret, so a workspace asks for them again.
  public mutating func override(_ variables: [String: String]) {
    let changed = variables.filter { environment?[$0.key] != $0.value }
    for (name, value) in changed { setVariable(name, to: value) }
    guard var updated = tool else { return }
    let forgotten = (updated.settings ?? []).filter { changed[$0] != nil && $0 != LeaseTool.modelVariable }
    guard !forgotten.isEmpty else { return }
    updated.settings?.removeAll(where: forgotten.contains)
    updated.needs = (updated.needs ?? []) + forgotten
    tool = updated
  }

  /// Gives a tool that logs in with a token one, unless the renter has.
  public mutating func addToolToken(_ token: @autoclosure () -> String) {
    guard let name = tool?.tokenVariable, environment?[name] == nil else { return }
    setVariable(name, to: token())
  }
}
