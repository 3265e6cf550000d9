import Foundation
import Hummingbird
import Market
import NIOCore
import NodeAPI
import NodeCore
import NodeCrypto

/// What the routes share: reading a request, and answering with a document.
extension APIServer {
  func gpuClass(named name: String) throws -> GPUClassIndex {
    guard let gpuClass = runtime.genesis.gpuClass(named: name) else {
      let known = runtime.genesis.gpuClasses.map(\.id)
      let near = NearestWord.question(for: name, among: known).map { " (\($0))" } ?? ""
      throw Problem.badRequest("GPU class is \"\(name.excerpt)\"\(near); allowed: \(known.joined(separator: ", "))")
    }
    return gpuClass
  }

  /// The document in the body of a request.
  func document<Document: Decodable>(
    _ type: Document.Type = Document.self, of request: Request
  ) async throws -> Document {
    let body = try await bytes(of: request, limit: Self.maximumBodyBytes)
    do {
      return try NodeJSON.decodeStrictly(Document.self, from: body)
    } catch {
      throw Problem.badRequest("\(error)")
    }
  }

  /// The bytes of a JSON body of a request.
  func bytes(of request: Request, limit: Int) async throws -> [UInt8] {
    guard request.isJSON else { throw Problem.contentType(of: request) }
    do {
      return Array(buffer: try await request.body.collect(upTo: limit))
    } catch is NIOTooManyBytesError {
      throw Problem(
        status: .contentTooLarge, kind: "too-large", title: "The request body is too large",
        detail: "the request body can be at most \(limit) bytes")
    }
  }

  /// A resolver for an order. It gets the ids of all known nodes if the requirements name any.
  func resolver(for requirements: RequirementsDocument?) async -> OrderResolver {
    let namesNodes = requirements?.providers != nil || requirements?.excludedProviders != nil
    let nodes = namesNodes ? await runtime.read { core, _ in core.feeds.sorted.map(\.author) } : []
    return OrderResolver(genesis: runtime.genesis, now: NodeRuntime.now, nodes: nodes)
  }

  /// The one id among `candidates`, which may contain duplicates, that begins with the digits in a path.
  ///
  /// - Parameters:
  ///   - what: the kind of thing, for messages; its plural ends in s.
  ///   - hint: where to find its ids, for the message that none was found.
  func only<Tag>(
    _ what: String, named text: String, hint: String,
    among candidates: @escaping @Sendable (inout NodeCore, Timestamp) -> [Identifier<Tag>]
  ) async throws -> Identifier<Tag> {
    let prefix = try prefix(what, named: text)
    let found = await Set(runtime.read { candidates(&$0, $1).filter(prefix.matches) }).sorted()
    return try only(what, named: text, hint: hint, found: found)
  }

  /// The first digits of an id in a path.
  func prefix(_ what: String, named text: String) throws -> IdentifierPrefix {
    guard let prefix = IdentifierPrefix(text) else {
      throw Problem.badRequest(
        "\(what) is \"\(text)\"; allowed: an id, or its first \(IdentifierPrefix.shortest) or more hexadecimal digits")
    }
    return prefix
  }

  /// The one id that was found for the digits in a path.
  func only<Tag>(
    _ what: String, named text: String, hint: String, found: [Identifier<Tag>]
  ) throws -> Identifier<Tag> {
    switch found.count {
    case 1: return found[0]
    case 0: throw Problem.notFound("no \(what) starts with \(text)\(hint)")
    default:
      throw Problem.badRequest(
        "\(found.count) \(what)s start with \(text): \(found.prefix(3).map { $0.short(16) }.joined(separator: ", ")); "
          + "type more digits")
    }
  }

  func isOwnScope(_ request: Request) throws -> Bool {
    switch request.uri.queryParameters["scope"].map(String.init) {
    case nil, "mine": return true
    case "all": return false
    case let other?: throw Problem.badRequest("scope is \"\(other)\"; allowed: mine, all")
    }
  }

  func number(_ request: Request, _ name: String, allowed: ClosedRange<Int>) throws -> Int? {
    guard let text = request.uri.queryParameters[name[...]].map(String.init) else { return nil }
    guard let value = Int(text), allowed.contains(value) else {
      throw Problem.badRequest(
        "\(name) is \"\(text)\"; allowed: \(allowed.lowerBound) to \(allowed.upperBound)")
    }
    return value
  }

  /// The part of a list that `limit` and `before` ask for: the last ones before that id. Without either it is all.
  func page<Item>(of items: [Item], _ request: Request, id: (Item) -> String) throws -> [Item] {
    let limit = try number(request, "limit", allowed: 1...ListPage.maximumLimit) ?? .max
    guard let before = request.uri.queryParameters["before"] else { return items.suffix(limit) }
    guard let end = items.firstIndex(where: { id($0) == before }) else {
      throw Problem.notFound(
        "before is \"\(String(before).excerpt)\", which is not the full id of an item in this list")
    }
    return items[..<end].suffix(limit)
  }

  func json(_ value: some Encodable, status: HTTPResponse.Status = .ok) throws -> Response {
    Response(
      status: status, headers: [.contentType: "application/json"],
      body: .init(byteBuffer: ByteBuffer(bytes: try NodeJSON.encode(value))))
  }
}
