import ArgumentParser
import Foundation
import Gossip
import Market
import NodeAPI
import NodeCrypto
import PlayedMembers

/// Plays cheap, unusable providers until its input ends. It is a process of its own, to be in the town's network and time.
struct CrowdCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(commandName: "crowd", shouldDisplay: false)
  static let size: Int = 45

  @Argument var networkFile: String
  @Argument var server: String
  @Flag var manual: Bool = false

  func run() async throws {
    let genesis = try Genesis(file: Array(Data(contentsOf: URL(fileURLWithPath: networkFile))))
    guard let node = NodeID(hex: server), let address = genesis.bootstrap.first.flatMap({ PeerAddress($0) }),
      let gpuClass = genesis.gpuClass(named: "h100-sxm-80g")
    else { throw MonthError("the crowd cannot find its server") }
    let faults = (0..<Self.size / 3).flatMap { number -> [UnusableCrowd.Fault] in
      [.off, .unreachable(PeerAddress(host: "203.0.113.\(200 + number)", port: address.port)), manual ? .manual : .off]
    }
    let crowd = try await UnusableCrowd(
      faults, selling: gpuClass, at: PeerAddress(host: "127.0.0.1", port: address.port),
      relay: NodeAddress(node: node, address: address), genesis: genesis)
    print("ready")
    fflush(nil)
    _ = readLine()
    await crowd.leave()
  }
}

extension Town {
  /// Runs `body` while the cheapest offers are those of a new crowd.
  ///
  /// - Parameter hasManual: whether some of it is online. A typed bid would buy from those.
  func withCrowd<Value>(hasManual: Bool = true, _ body: () async throws -> Value) async throws -> Value {
    let path = "\(server.home)/crowd-\(clock.now)"
    let words = try await [MonthCommand.executable.path, "crowd", "\(server.data)/network.json", server.id]
    let crowd = try server.start(words + (hasManual ? ["--manual"] : []), writingTo: path)
    defer { crowd.closeInput() }
    try await retrying {
      try require(FileManager.default.contents(atPath: "\(path).out")?.isEmpty == false, "the crowd does not join")
      let book = try await server.ask(BookDocument.self, "book h100-sxm-80g")
      try require(book.offers.first?.priceMicros ?? .max < 100_000, "the crowd is not the cheapest")
    }
    return try await body()
  }
}
