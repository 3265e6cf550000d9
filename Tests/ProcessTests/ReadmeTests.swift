import Foundation
import NodeAPI
import NodeProcesses
import TestFiles
import Testing
import WorkerProtocol

extension ContainerTests {
  @Suite(
    "The README", .timeLimit(.minutes(15)),
    .enabled(if: TerminalSession.obstacle == nil, "needs tmux"))
  struct ReadmeTests {
    @Test("its commands work when a newcomer types them on terminals of 80 columns")
    func commands() async throws {
      let readme = try String(
        contentsOf: repositoryRoot.appending(path: "README.md"), encoding: .utf8)
      func lines(for host: String) -> [String] {
        readme.split(separator: "\n").filter { $0.hasPrefix("\(host)$ ") }.map { String($0.dropFirst(host.count + 2)) }
      }
      let homes = try TemporaryDirectory()
      let gpu = LeasedGPUDocument(id: "stand-in-1", name: "NVIDIA GeForce RTX 4090", memoryMib: 24_564)
      try await ProviderMachine.with(node: homes.file("provider/.p2pnode"), gpus: [gpu]) { machine in
        // These variables also keep the server from using this machine's own systemd service.
        let server = try await Newcomer(home: homes.file("server"), environment: machine.environment)
        let provider = try await Newcomer(home: homes.file("provider"), environment: machine.environment)
        let laptop = try await Newcomer(home: homes.file("laptop"))
        var failure: (any Error)?
        do {
          let invitation = try await startMarket(lines(for: "server"), on: server)
          let selling = lines(for: "provider").map { $0.replacing("gpu.example.org/7f3a91c2…", with: invitation) }
          let renting = lines(for: "laptop").map { $0.replacing("gpu.example.org/7f3a91c2…", with: invitation) }

          try await provider.type(selling[0])
          let setUp = try await provider.type(selling[1])
          #expect(setUp.contains("Your GPUs are on sale.") && setUp.contains("suggested price"), "\(setUp)")
          #expect(setUp.ranges(of: "Passphrase:").count == 1, "\(setUp)")

          try await laptop.type(renting[0])
          let rented = try await laptop.type(renting[1])
          #expect(rented.contains("GPU 0: NVIDIA GeForce RTX 4090") && rented.contains("PER HOUR"), "\(rented)")
          #expect(rented.ranges(of: "Passphrase:").count == 1, "\(rented)")

          let lease = try #require(rented.firstMatch(of: /rented lease (\w+)/)).1
          for line in renting.dropFirst(2) { try await laptop.type(line.replacing("52c1", with: lease)) }
          for line in selling.dropFirst(2) { try await provider.type(line) }
        } catch { failure = error }
        for host in [laptop, server] { _ = try await NodeBinary.run(["stop", "--data", host.home + "/.p2pnode"]) }
        if let failure { throw failure }
      }
      withExtendedLifetime(homes) {}
    }

    /// - Returns: the invitation.
    private func startMarket(_ lines: [String], on server: Newcomer) async throws -> String {
      try #require(lines.count == 2)
      let address = try LoopbackPort.findFree().description
      let created = try await server.type(lines[0].replacing("gpu.example.org", with: address))
      try await server.type(lines[1])
      return String(try #require(created.firstMatch(of: /p2pnode join (\S+)/), "\(created)").1)
    }
  }
}
