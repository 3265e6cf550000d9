import Foundation
import NIOCore

/// An object of Kubernetes, with the fields that the worker reads.
protocol KubernetesObject: Decodable, Sendable {
  var metadata: ObjectMetadata { get }
}

/// One page of a list of objects.
struct ObjectList<Object: KubernetesObject>: Decodable {
  struct Metadata: Decodable {
    var resourceVersion: String
    var `continue`: String?
  }

  var metadata: Metadata
  var items: [Object]
}

/// Follows all objects of one kind: it lists them once, and then watches their changes.
struct Reflector<Object: KubernetesObject>: Sendable {
  enum Update: Sendable {
    /// All objects. Those that were known and are not among them are gone.
    case listed([Object])
    case changed(Object)
    case deleted(Object)
    /// The objects cannot be listed. The next list ends that.
    case failed(String)
  }

  private struct Event: Decodable {
    enum Kind: String, Decodable {
      case added = "ADDED"
      case modified = "MODIFIED"
      case deleted = "DELETED"
    }

    var type: Kind
    var object: Object
  }

  /// How long one watch lasts, in seconds. This is also how long a connection that has silently died goes unnoticed.
  private static var watchSeconds: Int { 120 }
  /// So many attempts in a row may fail before that is reported, which covers a restart of kubectl.
  private static var toleratedFailures: Int { 10 }

  let api: KubernetesAPI
  let path: String

  /// Runs until its task is cancelled.
  func run(_ report: @escaping @Sendable (Update) -> Void) async {
    var failures = 0
    while !Task.isCancelled {
      do {
        let list = try await api.list(Object.self, at: path)
        failures = 0
        report(.listed(list.items))
        var version = list.metadata.resourceVersion
        while true { version = try await watch(from: version, report) }
      } catch {
        failures += 1
        if failures > Self.toleratedFailures { report(.failed("\(error)")) }
        try? await Task.sleep(for: .milliseconds(min(200 * failures, 5000)))
      }
    }
  }

  /// - Returns: the version at which the next watch continues.
  /// - Throws: also when the cluster reports that the version is too old, since that event has no such object.
  private func watch(from start: String, _ report: @escaping @Sendable (Update) -> Void) async throws -> String {
    let query = [("watch", "true"), ("resourceVersion", start), ("timeoutSeconds", "\(Self.watchSeconds)")]
    return try await withTimeout(.seconds(Self.watchSeconds + 30), "the cluster does not answer") {
      var version = start
      var pending = ByteBuffer()
      let decoder = JSONDecoder()
      try await api.stream(.GET, KubernetesAPI.uri(path, query)) { bytes in
        pending.writeImmutableBuffer(bytes)
        while let end = pending.readableBytesView.firstIndex(of: UInt8(ascii: "\n")),
          let line = pending.readBytes(length: end + 1 - pending.readerIndex)
        {
          let event = try decoder.decode(Event.self, from: Data(line))
          version = event.object.metadata.resourceVersion ?? version
          report(event.type == .deleted ? .deleted(event.object) : .changed(event.object))
        }
        pending.discardReadBytes()
      }
      return version
    }
  }
}

extension KubernetesAPI {
  /// All objects at a path, fetched in pages.
  func list<Object>(_: Object.Type, at path: String) async throws -> ObjectList<Object> {
    let pageSize = ("limit", "500")
    var list: ObjectList<Object> = try await get(Self.uri(path, [pageSize]))
    while let token = list.metadata.continue, !token.isEmpty {
      let page: ObjectList<Object> = try await get(Self.uri(path, [pageSize, ("continue", token)]))
      list.items += page.items
      list.metadata = page.metadata
    }
    return list
  }
}
