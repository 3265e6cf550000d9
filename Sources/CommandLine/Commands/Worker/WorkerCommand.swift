import ArgumentParser
import CommandSupport
import Foundation
import NodeAPI
import Programs
import Worker

/// `p2pnode worker`: runs leases in containers for the node of this machine, or gives a command to such a worker.
package struct WorkerCommand: AsyncParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "worker",
    abstract: "Run the leases that you have sold, in containers.",
    discussion: """
      `sudo p2pnode provide` starts the worker for you. On a single machine it needs root. Leases keep running while \
      it is stopped. Without --socket or --storage, the owner's commands use the \
      service's options in \(ServiceOptions.path).
      """)

  @OptionGroup package var location: WorkerLocation
  @OptionGroup package var options: WorkerOptions
  @OptionGroup(title: "The owner's commands") package var actions: WorkerActions

  @Flag(help: "Stop when standard input closes: for a program that starts workers and must not leave any behind.")
  package var stopWithStdin = false

  static let log: @Sendable (String) -> Void = { Terminal.write(TerminalText.clean($0), to: .error) }

  package init() {}

  package var socket: String { location.socket ?? WorkerLocation.defaultSocket }

  package func run() async throws {
    do {
      guard let action = actions.chosen.first else { return try await serve() }
      try await withServiceOptions().perform(action, hasOwnOptions: options.affectsCheck)
    } catch let code as ExitCode {
      throw code
    } catch {
      throw Terminal.report("\(error)")
    }
  }

  /// The command with the service's options before its own, unless it names a worker itself.
  private func withServiceOptions() throws -> WorkerCommand {
    guard location.socket == nil, location.storage == nil else { return self }
    let service = try ServiceOptions.read()
    guard !service.isEmpty else { return self }
    do { return try Self.parse(service + CommandLine.arguments.dropFirst(2)) } catch {
      throw ValidationError("\(ServiceOptions.path): \(Self.message(for: error))")
    }
  }

  private func serve() async throws {
    let storage = location.storage ?? WorkerLocation.defaultStorage
    if let cluster = try options.clusterSettings(socket: socket, storage: storage) {
      OpenFileLimit.raise()
      try await ClusterWorker(cluster, log: Self.log).start()
    } else {
      try WorkerHost(options.settings(socket: socket, storage: storage), log: Self.log).start()
    }
    try Terminal.put("ready: \(socket)", to: .output)
    // The tasks of a cluster's worker need all threads of their pool.
    if stopWithStdin { return try await onOwnThread { Self.readToEndOfInput() } }
    try await Task.sleep(for: .seconds(1_000_000_000))
  }

  private static func readToEndOfInput() {
    var part = [UInt8](repeating: 0, count: 4096)
    while true {
      let count = read(STDIN_FILENO, &part, part.count)
      if count == 0 || count < 0 && errno != EINTR { return }
    }
  }
}
