import ArgumentParser
import Foundation
import Worker

/// `p2pnode inside`: what the worker runs in a lease's container, where it sees what the renter sees.
struct InsideCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "inside", abstract: "Check the GPUs of the container that this runs in.", shouldDisplay: false)

  @Option(help: "The seed of the capacity check.")
  var seed: UInt64?

  @Flag(help: "Join standard input and output to the container's ssh server instead.")
  var ssh = false

  @Flag(help: "Print what the drivers report instead.")
  var devices = false

  @Option(help: "Look this name up instead.")
  var resolve: String?

  func run() async throws {
    if ssh { return try InsideRelay.run() }
    if let resolve { return try InsideView.resolve(resolve) }
    let answer = devices ? try await InsideView.devices() : try await InsideView.check(seed: seed)
    try FileHandle.standardOutput.write(contentsOf: answer)
  }
}
