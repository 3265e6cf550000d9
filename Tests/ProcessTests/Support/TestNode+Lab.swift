import NodeAPI
import NodeProcesses

extension TestNode {
  /// The port on which nodes listen in a ``NATLab``.
  static let labPort = 47_100

  /// Starts the node on a host of a laboratory, and waits until its API answers. Its sockets are files, so commands
  /// reach it from any namespace.
  func start(on host: NATLab.Host, in lab: NATLab, peers: [NATLab.Host] = [], options: [String] = []) async throws {
    try launch(
      peers: peers.map { "\(lab.address(of: $0)):\(Self.labPort)" }, listen: "0.0.0.0:\(Self.labPort)",
      options: options, through: { lab.commandLine(on: host, $0) })
    _ = try await eventually("\(name) answers") { try await client.call(API.status) }
  }
}
