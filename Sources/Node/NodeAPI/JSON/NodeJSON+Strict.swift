import Foundation
import Market
import Synchronization

extension NodeJSON {
  /// The document in `bytes`, when all its fields are known: a misspelled field must not pass for one left out.
  ///
  /// - Throws: ``NodeJSONError``, also naming a field that the document does not have.
  public static func decodeStrictly<Value: Decodable>(
    _ type: Value.Type = Value.self, from bytes: some Sequence<UInt8>
  ) throws(NodeJSONError) -> Value {
    let bytes = Array(bytes)
    let value: Value
    do { value = try decode(type, from: bytes) } catch {
      guard error == .notJSON, let json = try? JSONSerialization.jsonObject(with: Data(bytes)) else { throw error }
      throw fraction(in: json, name: "the document") ?? error
    }
    let object: Any
    do {
      object = try JSONSerialization.jsonObject(with: Data(bytes), options: .fragmentsAllowed)
    } catch { throw NodeJSONError.notJSON }
    try check(object, against: value, path: "")
    return value
  }

  /// The decoder does not say where a number is not whole or too large.
  private static func fraction(in json: Any, name: String) -> NodeJSONError? {
    if let object = json as? [String: Any] {
      return object.sorted { $0.key < $1.key }.compactMap { fraction(in: $1, name: $0) }.first
    }
    guard let number = json as? NSNumber, Int64(exactly: number.doubleValue) == nil else { return nil }
    let unit = name.hasSuffix("_micros") ? " of millionths, such as 2100000 for 2.10" : " below 2^63"
    return .notAllowed(path: name.excerpt, reason: "\(number.doubleValue); allowed: a whole number\(unit)")
  }

  /// Compares the names in JSON with the properties of what they were decoded to.
  private static func check(_ json: Any, against value: Any, path: String) throws(NodeJSONError) {
    if let list = json as? [Any] {
      let mirror = unwrapped(value)
      guard mirror.displayStyle == .collection else { return }
      for (index, (json, child)) in zip(list, mirror.children).enumerated() {
        try check(json, against: child.value, path: "\(path)[\(index)]")
      }
    } else if let object = json as? [String: Any] {
      try check(object, against: value, path: path)
    }
  }

  private static func check(_ object: [String: Any], against value: Any, path: String) throws(NodeJSONError) {
    guard let fields = fields(of: value) else { return }
    for name in object.keys.sorted() where !fields.contains(name) {
      throw .unknown(field: name, path: path.isEmpty ? "the document" : path, known: fields.sorted())
    }
    let nested = object.filter { hasNames($0.value) }
    if nested.isEmpty { return }
    for child in unwrapped(value).children {
      guard let name = child.label.map(snakeCase), let json = nested[name] else { continue }
      try check(json, against: child.value, path: path.isEmpty ? name : "\(path).\(name)")
    }
  }

  /// Whether a JSON value contains an object.
  private static func hasNames(_ json: Any) -> Bool {
    json is [String: Any] || (json as? [Any])?.contains(where: hasNames) ?? false
  }

  /// The fields of each type that has been decoded.
  private static let knownFields = Mutex<[ObjectIdentifier: Set<String>]>([:])

  /// The fields of a document; nil when `value` is not a struct. Each type is looked up once, because reflection takes as
  /// long as all the rest of an order's request.
  private static func fields(of value: Any) -> Set<String>? {
    let type = ObjectIdentifier(Swift.type(of: value))
    if let known = knownFields.withLock({ $0[type] }) { return known }
    let mirror = unwrapped(value)
    guard mirror.displayStyle == .struct else { return nil }
    let fields = Set(mirror.children.compactMap { $0.label.map(snakeCase) })
    knownFields.withLock { $0[type] = fields }
    return fields
  }

  /// A value's properties or elements; those of the wrapped value when it is optional.
  private static func unwrapped(_ value: Any) -> Mirror {
    let mirror = Mirror(reflecting: value)
    guard mirror.displayStyle == .optional, let wrapped = mirror.children.first?.value else { return mirror }
    return unwrapped(wrapped)
  }

  /// A property's name as its field: `gpuClasses` is `gpu_classes`.
  static func snakeCase(_ label: String) -> String {
    label.reduce(into: "") { $0 += $1.isUppercase ? "_\($1.lowercased())" : String($1) }
  }
}
