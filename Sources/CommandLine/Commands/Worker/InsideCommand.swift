import ArgumentParser
import CommandSupport
import Foundation
import Hardware
import Programs
import Worker

/// `p2pnode inside`: what the worker runs in a lease's container, where it sees what the renter sees.
package struct InsideCommand: AsyncParsableCommand, AccessDeclaring {
  package static let configuration = CommandConfiguration(
    commandName: "inside", abstract: "Check the GPUs of the container that this runs in.", shouldDisplay: false)

  @Option(help: "The seed of the capacity check.")
  var seed: UInt64?

  @Flag(help: "Join standard input and output to the container's ssh server instead.")
  var ssh = false

  @Flag(help: "Print what the drivers report instead.")
  var devices = false

  @Flag(help: "Start CUDA instead.")
  var cuda: Bool = false

  @Flag(help: "Answer a renter's speed test instead.")
  var speed: Bool = false

  @Option(help: "OpenCL's name for the GPUs that --speed uses.")
  var model: String?

  @Flag(help: "Print how fast the GPUs and the disk are instead.")
  var calibrate: Bool = false

  @Flag(help: "Print the figures with which the GPUs pass a renter's test instead.")
  var measure: Bool = false

  @Flag(help: "Print what the GPUs are doing instead.")
  var load = false

  @Flag(help: "Print what the programs in the container have done instead.")
  var activity: Bool = false

  @Option(help: "Copy the programs that a lease needs below this folder instead, and print where they are.")
  var collectTools: String?

  @Option(help: "Print whether this address accepts a connection at --port instead.")
  var connect: String?

  @Flag(help: "Accept connections at --port instead.")
  var listen = false

  @Option(help: "The port for --connect and --listen.")
  var port: UInt16 = 0

  package init() {}

  package var access: CommandAccess { .internal }

  package func run() async throws {
    if let collectTools { return print(try InsideView.collectTools(in: collectTools, program: Program.ownPath)) }
    if let connect { return print(try InsideNetwork.probe(connect, port: port).rawValue) }
    if listen { return try InsideNetwork.listen(on: port) }
    if load { return try FileHandle.standardOutput.write(contentsOf: try await InsideView.load()) }
    if activity { return try FileHandle.standardOutput.write(contentsOf: InsideView.activity()) }
    if speed { return try await InsideSpeed.serve(model: model) }
    if calibrate { return try FileHandle.standardOutput.write(contentsOf: try await InsideSpeed.calibrate()) }
    if measure { return try FileHandle.standardOutput.write(contentsOf: try await InsideTrial.measure()) }
    if cuda { return try CUDADriver.start() }
    if ssh { return try InsideRelay.run() }
    let answer = devices ? try await InsideView.devices() : try await InsideView.check(seed: seed)
    try FileHandle.standardOutput.write(contentsOf: answer)
  }
}
