import Market
import NodeAPI
import TaskFiles
import WorkerProtocol

/// An input is a template's file.
///
/// One that is accepted sends nothing from this computer, and becomes a setup that a provider takes. Its tool can be read
/// back from that, and shown.
enum TemplateCheck {
  private static let classes = FuzzMarket.genesis.gpuClasses.map(NetworkDocument.GPUClassDocument.init)

  static func run(_ input: [UInt8]) throws(BrokenProperty) -> FuzzTarget.Verdict {
    guard let template = try? Template(input, classes: classes) else { return .refused }
    var file = TaskFile(serving: template)
    _ = try? file.readService()
    try require(file.task.mounts.isEmpty && file.repository == nil && file.storages.isEmpty, "it reads local files")
    let setup = template.setup(software: SoftwareTable())
    try require((try? setup.check()) != nil, "its setup is invalid")
    try require(template.ports.isEmpty || ToolDocument(setup)?.ports == template.ports, "its ports are lost")
    let path = ToolDocument(setup)?.path ?? ""
    try require(path.isEmpty || (path.hasPrefix("/") && TerminalText.clean(path) == path), "its URL leads elsewhere")
    return .accepted
  }
}
