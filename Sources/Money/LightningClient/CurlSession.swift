import CHTTP
import Foundation
import SystemPackage

/// Why a server could not be used. It never contains the URL, which may hold a key.
package struct ConnectionFailure: Error, CustomStringConvertible {
  package let description: String
}

/// One connection of libcurl, which verifies TLS and uses the proxy that the environment names. Its methods block.
struct CurlSession: ~Copyable {
  private static let timeoutSeconds: Int = 10
  private static let maximumAnswerBytes: Int = 1 << 20

  private let session: OpaquePointer

  init(_ url: URL) throws(ConnectionFailure) {
    guard let opened = http_open(url.absoluteString, Self.timeoutSeconds, Self.maximumAnswerBytes, url.isLoopback)
    else { throw ConnectionFailure(description: "libcurl is not installed; get it with: apt install libcurl4") }
    session = opened
  }

  deinit { http_close(session) }

  func get() throws(ConnectionFailure) -> Data {
    var status = 0
    var answer: UnsafePointer<CChar>?
    var count = 0
    if let reason = http_request(session, nil, &status, &answer, &count) {
      throw ConnectionFailure(description: String(cString: reason))
    }
    guard status == 200, let answer else { throw ConnectionFailure(description: "it answered with HTTP \(status)") }
    return Data(bytes: answer, count: count)
  }

  /// Connects to the URL's server, and returns a local socket that leads there. Closing it ends the connection.
  ///
  /// libcurl keeps the TLS state to itself, so a thread copies between the two.
  static func socket(to url: URL) async throws -> Int32 {
    try await withCheckedThrowingContinuation { continuation in
      Thread.detachNewThread {
        do {
          try CurlSession(url).forward { continuation.resume(returning: $0) }
        } catch {
          continuation.resume(throwing: error)
        }
      }
    }
  }

  /// Throws only before it calls `connected`.
  private func forward(connected: (_ socket: Int32) -> Void) throws(ConnectionFailure) {
    if let reason = http_connect(session) { throw ConnectionFailure(description: String(cString: reason)) }
    var ends: [Int32] = [-1, -1]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw ConnectionFailure(description: Errno(rawValue: errno).description)
    }
    defer { close(ends[1]) }
    connected(ends[0])
    http_forward(session, ends[1])
  }
}

extension URL {
  /// Whether the server is on this machine, where no proxy could reach it.
  var isLoopback: Bool { ["localhost", "127.0.0.1", "::1"].contains(host()) }
}
