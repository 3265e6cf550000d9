/// An element of an HTML or XML document. Text and attribute values are always escaped, so they cannot become markup.
struct Markup {
  private enum Content {
    case text(String)
    case children([Markup])
  }

  private let name: String
  private let attributes: KeyValuePairs<String, String>
  private let content: Content

  init(_ name: String, _ attributes: KeyValuePairs<String, String> = [:], text: String) {
    self.name = name
    self.attributes = attributes
    content = .text(text)
  }

  /// An element with the children that are not nil.
  init(_ name: String, _ attributes: KeyValuePairs<String, String> = [:], children: [Markup?]) {
    self.name = name
    self.attributes = attributes
    content = .children(children.compactMap { $0 })
  }

  /// The element with each child on a line of its own.
  func rendered(indentation: String = "") -> String {
    let attributeText = attributes.map { " \($0.key)=\"\(Self.escaped($0.value))\"" }.joined()
    let startTag = "\(indentation)<\(name)\(attributeText)>"
    switch content {
    case .text(let text):
      return "\(startTag)\(Self.escaped(text))</\(name)>"
    case .children(let children):
      let childLines = children.map { $0.rendered(indentation: indentation + "  ") }
      return ([startTag] + childLines + ["\(indentation)</\(name)>"]).joined(separator: "\n")
    }
  }

  static func escaped(_ text: String) -> String {
    var result = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "&": result += "&amp;"
      case "<": result += "&lt;"
      case ">": result += "&gt;"
      case "\"": result += "&quot;"
      // XML cannot hold these two in any form.
      case "\u{FFFE}", "\u{FFFF}": result += "\u{FFFD}"
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result
  }
}
