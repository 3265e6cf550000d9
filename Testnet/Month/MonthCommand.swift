import ArgumentParser
import Foundation
import NodeProcesses

/// `make test-month`.
@main
struct MonthCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "month", abstract: "Rehearse a market's first 35 days on real nodes behind routers. Needs root.",
    subcommands: [CrowdCommand.self])

  @Option(help: "Decides when machines are off, laptops sleep and the server is down.")
  var seed: UInt64 = 1

  @Option(help: ArgumentHelp("The p2pnode to run. (default: the one beside this program)", valueName: "file"))
  var program: String?

  @Option(help: ArgumentHelp("An earlier p2pnode, for one provider and one renter.", valueName: "file"))
  var earlier: String?

  @Option(help: ArgumentHelp("Play only this story, such as RestoreStory.", valueName: "name"))
  var story: String?

  static let executable: URL = URL(fileURLWithPath: "/proc/self/exe").resolvingSymlinksInPath()

  static func sibling(_ name: String) -> String { executable.deletingLastPathComponent().appending(path: name).path }

  func run() async throws {
    if let obstacle = NATLab.obstacle { throw MonthError(obstacle) }
    let current = try Self.checked(program ?? Self.sibling("p2pnode"))
    let town = try await Town(program: current, earlier: earlier.map(Self.checked))
    let outcome = await Task { try await Rehearsal(in: town, seed: seed).play(only: story) }.result
    await town.close()
    if case .failure(let error) = outcome {
      throw MonthError("seed \(seed), day \(town.clock.day): \(error)\nThe logs and data are in \(town.folder)")
    }
    try FileManager.default.removeItem(atPath: town.folder)
    print("seed \(seed): the month has passed")
  }

  private static func checked(_ path: String) throws -> String {
    guard FileManager.default.isExecutableFile(atPath: path) else { throw MonthError("\(path) is not a program") }
    return URL(fileURLWithPath: path).path
  }
}
