import Hummingbird
import NIOCore
import NodeAPI

/// A list whose items are chosen at once, and described a slice at a time while the client reads. So a long one holds up no
/// other request, and ends with its connection.
struct Listing<Item: Encodable & Sendable>: Sendable {
  private let count: Int
  private let describe: @Sendable (Range<Int>) async throws -> [Item]

  /// - Parameter describe: may leave out what has gone since it was chosen.
  init<Key: Sendable>(_ keys: [Key], describe: @escaping @Sendable (ArraySlice<Key>) async throws -> [Item]) {
    count = keys.count
    self.describe = { try await describe(keys[$0]) }
  }

  init(_ items: [Item]) { self.init(items) { Array($0) } }

  func response() async throws -> Response {
    guard count > ListPage.sliceCount else { return try await .json(describe(0..<count)) }
    let body = ResponseBody { [token = Caller.token] writer in
      var separator = "["
      for start in stride(from: 0, to: count, by: ListPage.sliceCount) {
        let slice = start..<min(start + ListPage.sliceCount, count)
        let items = try await Caller.$token.withValue(token) { try await describe(slice) }
        guard !items.isEmpty else { continue }
        var buffer = ByteBuffer(string: exchange(&separator, with: ","))
        buffer.writeBytes(try NodeJSON.encode(items).dropFirst().dropLast())
        try await writer.write(buffer)
      }
      try await writer.write(ByteBuffer(string: separator == "[" ? "[]" : "]"))
      try await writer.finish(nil)
    }
    return Response(status: .ok, headers: [.contentType: "application/json"], body: body)
  }
}

extension ListPage {
  /// So many documents take a few milliseconds.
  static let sliceCount: Int = 128
}

extension Array {
  /// The last `limit` documents that `describe` makes of these elements. It is asked for little more than those.
  func latest<Item>(_ limit: Int, describedBy describe: (ArraySlice<Element>) async -> [Item]) async -> [Item] {
    var rest = self[...]
    var reversed: [Item] = []
    while reversed.count < limit, !rest.isEmpty {
      // If the first slice was not enough, many are left out.
      let slice = rest.suffix(rest.count == count ? Swift.min(limit, ListPage.sliceCount) : ListPage.sliceCount)
      rest.removeLast(slice.count)
      reversed += await describe(slice).reversed()
    }
    return reversed.prefix(limit).reversed()
  }
}
