/// The name of one of a provider's machines. The market itself does not know machines; only the provider's node does.
public struct MachineName: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The longest name in bytes, so that a GPU's id fits a ready.
  public static let maximumBytes = 58
  /// The machine of a node that has no cluster.
  public static let sole = MachineName("")

  /// The name as the owner types it.
  public let description: String

  public init(_ name: String) { description = name }

  /// The machine that has a GPU. Only the ids of a cluster's GPUs name their machine.
  public init(ofGPU id: String) {
    description = id.utf8.lastIndex(of: UInt8(ascii: "/")).map { String(id[..<$0]) } ?? ""
  }

  /// The id of one of a cluster machine's GPUs, such as `rack2-07/3`.
  public func gpuID(_ index: Int) -> String { "\(description)/\(index)" }

  /// Whether a machine of a cluster can have this name.
  public var isValid: Bool {
    let hasValidLength = (1...Self.maximumBytes).contains(description.utf8.count)
    return hasValidLength && description.first?.isLetterOrDigit == true
      && description.allSatisfy { $0.isLetterOrDigit || $0 == "-" || $0 == "." }
  }

  /// The names in a text with commas between them; nil if there is none, or one is not valid.
  public static func list(_ text: String) -> [MachineName]? {
    let names = text.split { $0 == "," || $0 == " " }.map { MachineName(String($0)) }
    return !names.isEmpty && names.allSatisfy(\.isValid) ? names : nil
  }

  /// What ``list(_:)`` takes, for messages.
  public static let allowedList = "a comma-separated list of the cluster's machine names"

  /// Orders machines by their names.
  public static func < (left: Self, right: Self) -> Bool { left.description < right.description }
}
