import ArgumentParser
import CommandSupport
import Market
import NodeAPI
import NodeConsole
import NodeFiles
import TaskFiles
import WorkerProtocol

/// `p2pnode templates`.
package struct TemplatesCommand: ReportingCommand, AccessDeclaring {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "templates", abstract: "List the templates, or print one to start your own from.",
    discussion: """
      Given a file, the command checks it.

      Example: p2pnode templates comfyui > mine.yaml
      Example: p2pnode templates ./mine.yaml
      """)

  @Argument(help: "A template's name, or a file.") var name: String?
  @Flag(help: "Print the list as one JSON document.") package var json: Bool = false
  @OptionGroup var data: DataOption

  package init() {}

  package var access: CommandAccess { .member }

  package func perform() async throws {
    // A newcomer has no node yet, so these are the GPUs of a new market.
    let classes = GPUCatalogue.classes.map(NetworkDocument.GPUClassDocument.init)
    guard let name else { return try list(ShippedTemplates.document(classes: classes, software: .load())) }
    guard !json else { throw CommandFailure("--json is for the list; leave out the name") }
    if let shipped = StockImage(templateName: name) {
      return try Terminal.put(
        String(decoding: ShippedTemplates.yaml(of: shipped).dropLast(), as: UTF8.self), to: .output)
    }
    let template = try Template(named: name, classes: classes)
    for warning in template.file.allWarnings { Terminal.write(TerminalText.clean("warning: \(warning)"), to: .error) }
    try Terminal.put("The template is valid.", to: .output)
  }

  private func list(_ document: TemplatesDocument) throws {
    var table = TextTable(["TEMPLATE", .init("PORT", .right), "WHAT IT IS FOR"])
    for row in document.templates {
      table.append([row.name, row.port.map(String.init) ?? "", row.summary ?? ""].map { .init($0) })
    }
    let rows = table.render(colours: Terminal.showsColours(.output), width: Terminal.width)
    try show(document, asJSON: json, rows + "\nTo use one: p2pnode rent --template NAME")
  }
}
