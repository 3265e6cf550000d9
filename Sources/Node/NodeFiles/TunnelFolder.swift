import Files
import NodeCrypto

/// What the process that forwards a port to a lease's server leaves for others, in `tunnels/ID-PORTS` of the node's directory.
package struct TunnelFolder: Sendable {
  package static let parent = "tunnels"

  package let path: String
  package let process: BackgroundCommand

  /// - Parameter lease: the lease's whole id.
  package init(of lease: TradeID, ports: [Int], in directory: DataDirectory) {
    let name = ([lease.hex] + ports.map(String.init)).joined(separator: "-")
    path = directory.resolve("\(Self.parent)/\(name)")
    process = BackgroundCommand(["open", lease.hex], lockedIn: path, for: directory)
  }

  /// The file that gets the server's address once the tunnel listens.
  package var addressFile: String { path + "/address" }
  /// The file that says why the process has failed.
  package var problemFile: String { path + "/problem" }

  /// The server's address; nil unless the tunnel is open.
  package func address() throws -> String? { process.isRunning ? try text(of: addressFile) : nil }

  /// Why the process has failed. That is reported once, so that the next request tries again.
  package func takeProblem() throws -> String? {
    guard let problem = try text(of: problemFile) else { return nil }
    try WholeFile.remove(problemFile)
    return problem
  }

  private func text(of file: String) throws -> String? {
    let line = try WholeFile.readIfPresent(file)?.prefix { $0 != UInt8(ascii: "\n") } ?? []
    return line.isEmpty ? nil : String(decoding: line, as: UTF8.self)
  }
}
