import Accounts
import Market
import NodeAPI
import Payments
import Records
import Yams

/// `config.yaml` with new payment methods, checked and ready to be saved.
struct PaymentMethodsDraft {
  /// Why the payment methods were not changed.
  enum Refusal: Error, CustomStringConvertible {
    /// The request has a value that the node would refuse at its start.
    case invalid(String)
    /// Environment variables would keep the new methods from taking effect.
    case overridden(by: [String])
    /// The file has an error of its own, or cannot be edited.
    case file(String)

    var description: String {
      switch self {
      case .invalid(let reason): reason
      case .overridden(let variables):
        "The node's environment overrides config.yaml, so this change would not take effect. "
          + "Unset \(variables.joined(separator: ", ")) and restart the node."
      case .file(let reason): "Fix config.yaml first: \(reason)"
      }
    }
  }

  private let file: ConfigurationText
  /// The money settings with the new methods.
  let money: MoneySettings

  init(_ document: PaymentMethodsDocument, source: ConfigurationSource) throws(Refusal) {
    do {
      var file = try ConfigurationText(path: source.path)
      let before = try source.layers(draft: file.text)
      let texts = PaymentMethodSettings(layers: before, currency: source.genesis.currency).texts(for: document)
      let wanted = try Self.methods(from: texts, source: source)

      // Removals come last: a section that became empty on the way would move to the end of the file.
      for case (let key, let text?) in texts { try file.set(key, to: Self.quoted(text)) }
      for case (let key, nil) in texts { try file.set(key, to: nil) }
      let after = try source.layers(draft: file.text)
      guard Self.otherSettings(in: after) == Self.otherSettings(in: before) else {
        throw Refusal.file("rewriting its pay section would change other settings")
      }
      money = try NodeSettings(after, genesis: source.genesis).section()
      guard money.policy.methods == wanted else {
        throw Refusal.overridden(by: PaymentMethodSettings.overridingVariables(in: source.environment))
      }
      self.file = file
    } catch {
      throw error as? Refusal ?? .file("\(error)")
    }
  }

  func save() throws { try file.save() }

  /// The methods that the request alone describes, read by the same code that reads them at the node's start.
  private static func methods(from texts: [PaymentMethodSettings.Text], source: ConfigurationSource) throws
    -> [PaymentMethod]
  {
    var pairs: [(Node, Node)] = []
    for case (let key, let text?) in texts {
      guard Field.isLine(text, atMost: PaymentMethod.longestAddress) else {
        throw Refusal.invalid(InvalidValue(key.name, text, allowed: key.allowed).description)
      }
      pairs.append((Node(key.name), quoted(text)))
    }
    let draft = try Yams.serialize(node: Node(pairs), width: -1, allowUnicode: true)
    let isolated = ConfigurationSource(
      flags: [:], environment: [:], path: source.path, genesis: source.genesis, sections: source.sections)
    do throws(ConfigurationError) {
      let settings = PaymentMethodSettings(layers: try isolated.layers(draft: draft), currency: source.genesis.currency)
      let methods = try settings.methods()
      try settings.checkRatesAreUsed(by: methods)
      return methods
    } catch {
      // Without the line number, since the value is not in the file.
      switch error {
      case .value(let name, _, let value, let allowed):
        throw Refusal.invalid(InvalidValue(name, value, allowed: allowed).description)
      case .unusable(_, let reason): throw Refusal.invalid(reason)
      default: throw Refusal.invalid(error.description)
      }
    }
  }

  /// In double quotes no text can be read as a key, a list or an alias.
  private static func quoted(_ text: String) -> Node { Node(text, Tag(.str), .doubleQuoted) }

  private static func otherSettings(in layers: ConfigurationLayers) -> [String: [String]] {
    let others = layers.entries.filter { !PaymentMethodSettings.keys.contains($0.key) }
    return Dictionary(uniqueKeysWithValues: others.map { ($0.key.name, $0.texts) })
  }
}
