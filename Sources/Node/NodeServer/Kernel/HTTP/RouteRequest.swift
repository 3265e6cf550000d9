import Foundation
import Hummingbird
import Market
import NIOCore
import NodeAPI
import NodeCrypto

/// A request to a route whose body is a `Body`. Its methods throw a ``Problem`` for a value that is not allowed.
struct RouteRequest<Body>: Sendable {
  let http: Request
  let context: APIRequestContext

  /// A part of the path.
  func parameter(_ name: String) throws -> String {
    let text = try context.parameters.require(name)
    return text.removingPercentEncoding ?? text
  }

  func query(_ name: String) -> String? { http.uri.queryParameters[name[...]].map(String.init) }

  func requiredQuery(_ name: String) throws -> String {
    guard let text = query(name) else { throw Problem.badRequest("\(name) is required") }
    return text
  }

  /// A comma-separated list of some of the `known` words.
  func words(_ name: String, among known: [String]) throws -> [String]? {
    let words = query(name)?.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    guard let unknown = words?.first(where: { !known.contains($0) }) else { return words }
    let allowed = "a comma-separated list of \(known.joined(separator: ", "))"
    throw Problem.badRequest("\(name) contains \"\(unknown.excerpt)\"; allowed: \(allowed)")
  }

  /// One of the `known` words.
  func word(_ name: String, among known: [String]) throws -> String? {
    guard let word = query(name), !known.contains(word) else { return query(name) }
    throw Problem.badRequest("\(name) is \"\(word.excerpt)\"; allowed: \(known.joined(separator: ", "))")
  }

  /// A whole id.
  ///
  /// - Parameter what: the kind of thing with its article, for the message.
  func identifier<Tag>(_ name: String, of what: String) throws -> Identifier<Tag>? {
    guard let text = query(name) else { return nil }
    guard let id = Identifier<Tag>(hex: text) else {
      throw Problem.badRequest("\(name) is \"\(text.excerpt)\"; allowed: the id of \(what), 64 hexadecimal digits")
    }
    return id
  }

  /// The class that `gpu_class` names.
  func gpuClass(in genesis: Genesis) throws -> GPUClassIndex? { try query("gpu_class").map(genesis.requireClass) }

  /// - Parameter empty: what a request without a body stands for, if that is allowed.
  func body(ifEmpty empty: Body? = nil) async throws -> Body where Body: Decodable {
    let bytes = try await bytes(limit: APIServer.maximumBodyBytes)
    if bytes.isEmpty, let empty { return empty }
    do {
      return try NodeJSON.decodeStrictly(Body.self, from: bytes)
    } catch {
      throw Problem.badRequest("\(error)")
    }
  }

  /// The bytes of a JSON body.
  func bytes(limit: Int) async throws -> [UInt8] {
    guard http.isJSON else { throw Problem.contentType(of: http) }
    return try await http.bytes(limit: limit)
  }

  /// How much of the end of a log is asked for.
  func logBytes() throws -> Int { try number("bytes", allowed: 1...(1 << 20)) ?? 64 << 10 }

  func isOwnScope() throws -> Bool {
    switch query("scope") {
    case nil, "mine": return true
    case "all": return false
    case let other?: throw Problem.badRequest("scope is \"\(other)\"; allowed: mine, all")
    }
  }

  func number(_ name: String, allowed: ClosedRange<Int>) throws -> Int? {
    guard let text = query(name) else { return nil }
    guard let value = Int(text), allowed.contains(value) else {
      throw Problem.badRequest(
        "\(name) is \"\(text)\"; allowed: \(allowed.lowerBound) to \(allowed.upperBound)")
    }
    return value
  }

  /// How many items of a list are asked for.
  func limit() throws -> Int? { try number("limit", allowed: 1...ListPage.maximumLimit) }

  /// The part of a list that comes before the id in `before`.
  func items<Item>(before items: [Item], id: (Item) -> String) throws -> [Item] {
    guard let before = query("before")?.lowercased() else { return items }
    guard let end = items.firstIndex(where: { id($0) == before }) else { throw Problem.notInList(before) }
    return Array(items[..<end])
  }

  /// The part of a list that `limit` and `before` ask for: the last ones before that id. Without either it is all.
  func page<Item>(of all: [Item], id: (Item) -> String) throws -> [Item] {
    let limit = try limit() ?? .max
    return try items(before: all, id: id).suffix(limit)
  }

  /// Whether `Prefer`, from RFC 7240, has a preference.
  func prefers(_ preference: String) -> Bool {
    http.headers[values: .prefer].contains { $0.split { ",; ".contains($0) }.contains(preference[...]) }
  }
}

extension Problem {
  static func notInList(_ before: String) -> Problem {
    .notFound("before is \"\(before.excerpt)\", which is not the full id of an item in this list")
  }
}

extension Request {
  /// Reads the body, which can be done only once.
  func bytes(limit: Int) async throws -> [UInt8] {
    do {
      return Array(buffer: try await body.collect(upTo: limit))
    } catch is NIOTooManyBytesError {
      throw Problem(
        status: .contentTooLarge, kind: "too-large", title: "The request body is too large",
        detail: "the request body can be at most \(limit) bytes")
    }
  }
}

extension Genesis {
  /// The class that a request names.
  @discardableResult
  func requireClass(named name: String) throws -> GPUClassIndex {
    guard let gpuClass = gpuClass(named: name) else {
      let known = gpuClasses.map(\.id)
      let near = NearestWord.question(for: name, among: known).map { " (\($0))" } ?? ""
      throw Problem.badRequest("GPU class is \"\(name.excerpt)\"\(near); allowed: \(known.joined(separator: ", "))")
    }
    return gpuClass
  }
}
