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
    let data = Data(bytes)
    let paths = Mutex<[[any CodingKey]]>([])
    let decoder = JSONDecoder()
    decoder.keyDecodingStrategy = .custom { path in
      paths.withLock { $0.append(path) }
      let words = (path.last?.stringValue ?? "").split(separator: "_")
      return JSONKey(
        words.dropFirst().reduce(String(words.first ?? "")) { $0 + $1.prefix(1).uppercased() + $1.dropFirst() })
    }
    let value: Value
    do { value = try decoder.decode(type, from: data) } catch {
      let error = NodeJSONError(error)
      guard error == .notJSON, let json = try? JSONSerialization.jsonObject(with: data) else { throw error }
      throw fraction(in: json, name: "the document") ?? error
    }
    // The decoder visits keys in no fixed order.
    let unknown = paths.withLock { $0 }.compactMap { unknownField(at: $0, in: value) }
    if let first = unknown.min(by: { $0.description < $1.description }) { throw first }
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

  /// Compares a name in JSON with the properties of what its object was decoded to.
  ///
  /// - Parameter path: the keys that lead to the object, and then the name as it was written.
  private static func unknownField(at path: [any CodingKey], in document: Any) -> NodeJSONError? {
    var (object, place) = (document, "")
    for key in path.dropLast() {
      let children = unwrapped(object).children
      let child = key.intValue.map { children.dropFirst($0).first } ?? children.first { $0.label == key.stringValue }
      guard let child else { return nil }
      object = child.value
      place += key.intValue.map { "[\($0)]" } ?? (place.isEmpty ? "" : ".") + snakeCase(key.stringValue)
    }
    guard let name = path.last?.stringValue, let fields = fields(of: object), !fields.contains(name) else { return nil }
    return .unknown(field: name, path: place.isEmpty ? "the document" : place, known: fields.sorted())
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
    // A property wrapper's storage has an underscore before its name.
    let fields = Set(mirror.children.compactMap(\.label).map { snakeCase(String($0.trimmingPrefix("_"))) })
    knownFields.withLock { $0[type] = fields }
    return fields
  }

  /// A value's properties or elements; those of the wrapped value when it is optional.
  private static func unwrapped(_ value: Any) -> Mirror {
    let mirror = Mirror(reflecting: value)
    guard mirror.displayStyle == .optional, let wrapped = mirror.children.first?.value else { return mirror }
    return unwrapped(wrapped)
  }
}
