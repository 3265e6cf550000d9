import ArgumentParser
import CommandSupport
import NodeAPI
import TaskFiles
import WorkerProtocol

extension Template {
  /// One of the program's own, or one in a file on the user's computer.
  package init(named word: String, classes: [NetworkDocument.GPUClassDocument]) throws {
    let yaml = try Self.yaml(named: word)
    do { try self.init(yaml, classes: classes) } catch { throw CommandFailure("\(TerminalText.clean(word)): \(error)") }
    guard StockImage(templateName: word) == nil else { return }
    for (name, script) in [("setup", file.task.setup), ("run", run)] {
      if let mistake = TaskWarnings.syntaxError(in: script, named: name) { throw CommandFailure("\(word): \(mistake)") }
    }
  }

  static func yaml(named word: String) throws -> [UInt8] {
    if let shipped = StockImage(templateName: word) { return ShippedTemplates.yaml(of: shipped) }
    guard word.contains(/[\/\\]|\.ya?ml$/.ignoresCase()) else {
      let names = ShippedTemplates.names
      let near = NearestWord.question(for: word, among: names).map { "; \($0)" } ?? ""
      throw CommandFailure(
        "the template", is: word, allowed: "\(names.joined(separator: ", ")), or a file such as ./mine.yaml\(near)")
    }
    return try User.computer.read(UserPath(argument: word), limit: TaskFile.maximumBytes)
  }
}

extension StockImage {
  /// Nil unless the word names one of the program's own templates.
  init?(templateName word: String) { self.init(rawValue: word.lowercased()) }
}

extension ArgumentHelp {
  static func template(_ purpose: String) -> ArgumentHelp {
    ArgumentHelp("\(purpose) Name one that `p2pnode templates` lists, or a file.", valueName: "name")
  }
}
