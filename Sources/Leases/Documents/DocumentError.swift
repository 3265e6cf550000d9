import Market
import NodeCrypto
import Wire

/// Why a document between two nodes is invalid.
public enum DocumentError: Error, Equatable, CustomStringConvertible {
  /// More bytes than an honest node makes.
  case tooLong(Int, maximum: Int)
  /// Not a canonical encoding.
  case malformed(WireError)
  /// A field has a value that is not allowed.
  case field(String, value: String, allowed: String)
  /// The party did not sign this statement on this network.
  case signature(Party, NodeID, purpose: String)
  /// The node that sent the document is not the other party.
  case stranger(NodeID, allowed: NodeID)

  /// What was wrong, with what value, and what is allowed.
  public var description: String {
    switch self {
    case .tooLong(let count, let maximum): "\(count) bytes; allowed: at most \(maximum)"
    case .malformed(let error): error.description
    case .field(let name, let value, let allowed): "\(name) is \(value); allowed: \(allowed)"
    case .signature(let party, let node, let purpose):
      "the \(party)'s signature is not one of \(node) over this \(purpose) on this network"
    case .stranger(let node, let allowed): "the sender is \(node); allowed: the other party, \(allowed)"
    }
  }

  /// Bytes that are not the canonical encoding of a message.
  package static func notCanonical(_ message: String, _ bytes: UnsafeRawBufferPointer) -> DocumentError {
    .malformed(.notCanonical(message: "p2pnode.v1.\(message)", byteCount: bytes.count))
  }
}

// Fields that several messages have.

package func identifier<Tag>(_ bytes: UnsafeRawBufferPointer, _ name: String) throws(DocumentError) -> Identifier<Tag> {
  guard let value = Identifier<Tag>(bytes: bytes) else {
    throw .field(name, value: "\(bytes.count) bytes", allowed: "32 bytes")
  }
  return value
}

package func signature(_ bytes: UnsafeRawBufferPointer, _ name: String) throws(DocumentError) -> Signature {
  guard let value = Signature(bytes: bytes) else {
    throw .field(name, value: "\(bytes.count) bytes", allowed: "64 bytes")
  }
  return value
}

package func time(_ value: UInt64) throws(DocumentError) -> Timestamp {
  guard let time = Timestamp(wire: value) else {
    throw .field("time_ms", value: "\(value)", allowed: "at most \(Timestamp.maximum.milliseconds)")
  }
  return time
}

/// Checks text of another node: printable ASCII, so that texts are equal exactly if their bytes are, and cannot take over
/// a terminal.
package func checkText(_ text: String, _ name: String, _ bytes: ClosedRange<Int>) throws(DocumentError) {
  guard bytes.contains(text.utf8.count) else {
    throw .field(name, value: "\(text.utf8.count) bytes", allowed: "\(bytes.lowerBound) to \(bytes.upperBound) bytes")
  }
  guard let other = text.utf8.first(where: { !$0.isPrintable }) else { return }
  throw .field(name, value: "text with the byte \(other)", allowed: "the bytes 32 to 126")
}

/// The beginning of a text of this machine, as other nodes take it.
func printable(_ text: String, maximumBytes: Int) -> String {
  String(decoding: text.utf8.prefix(maximumBytes).map { $0.isPrintable ? $0 : UInt8(ascii: "?") }, as: UTF8.self)
}

extension UInt8 {
  fileprivate var isPrintable: Bool { (0x20...0x7E).contains(self) }
}

package func number(_ value: UInt64, _ name: String, _ allowed: ClosedRange<Int64>) throws(DocumentError) -> Int64 {
  guard let number = Int64(exactly: value), allowed.contains(number) else {
    throw .field(name, value: "\(value)", allowed: "\(allowed.lowerBound) to \(allowed.upperBound)")
  }
  return number
}

/// The case of an enumeration whose cases count from 1.
package func choice<Choice: RawRepresentable<UInt8> & CaseIterable>(_ value: UInt64, _ name: String)
  throws(DocumentError) -> Choice
{
  guard let known = UInt8(exactly: value).flatMap(Choice.init) else {
    throw .field(name, value: "\(value)", allowed: "1 to \(Choice.allCases.count)")
  }
  return known
}
