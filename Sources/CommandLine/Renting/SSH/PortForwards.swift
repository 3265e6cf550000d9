import CommandSupport
import Files
import Foundation
import ServiceProxy
import SystemPackage

/// Ports of a lease on this computer. Each has a ``LocalFront``, behind which `ssh` listens on a private socket.
struct PortForwards {
  struct Request {
    let remote: Int
    /// The local ports to try, best first.
    let candidates: ClosedRange<Int>
    /// The path of its server's first page.
    var entryPath: String = "/"
  }

  /// The options with which `ssh` forwards them.
  private(set) var sshArguments: [String] = ["-oStreamLocalBindUnlink=yes"]
  private var fronts: [LocalFront] = []

  /// In the order of the requests.
  var localPorts: [Int] { fronts.map(\.port) }
  /// A sentence for each port that other users can reach too.
  var warnings: [String] { fronts.compactMap(\.warning) }

  /// Keeps the ports open while `body` runs.
  ///
  /// - Parameter folder: a private one, for the sockets.
  static func open<Value>(_ requests: [Request], in folder: String, _ body: (PortForwards) async throws -> Value)
    async throws -> Value
  {
    // A socket's path is limited to 107 bytes, so the folder is named by a descriptor of this process.
    let descriptor = try FileDescriptor(opening: folder, .readOnly, .directory)
    defer { descriptor.release() }
    var forwards = PortForwards()
    do {
      for request in requests {
        try await forwards.add(request, socketFolder: "/proc/\(getpid())/fd/\(descriptor.rawValue)")
      }
      let value = try await body(forwards)
      await forwards.close()
      return value
    } catch {
      await forwards.close()
      throw error
    }
  }

  private mutating func add(_ request: Request, socketFolder: String) async throws {
    let ports = try TunnelPorts()
    let socket = "\(socketFolder)/port-\(fronts.count).sock"
    for port in request.candidates {
      let front = try? await LocalFront(
        port: port, isPublished: ports.isPublished(port), to: socket, entryPath: request.entryPath)
      guard let front else { continue }
      fronts.append(front)
      return sshArguments.append("-L\(socket):127.0.0.1:\(request.remote)")
    }
    let range = request.candidates
    throw CommandFailure(
      range.count == 1
        ? "local port \(range.lowerBound) is in use. Choose another one with --serve LOCAL:REMOTE."
        : "no port from \(range.lowerBound) to \(range.upperBound) is free on this computer")
  }

  private func close() async {
    for front in fronts { await front.close() }
  }
}
