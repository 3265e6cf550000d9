import Foundation
import NodeAPI
import NodeClient
import NodeProcesses

/// The money of a testnet with a chain: each node's settings, and the funds in its wallet.
struct Treasury: Sendable {
  private static let renterMicros: Int64 = 10_000_000_000
  /// Ends the lines of `config.yaml` that the launcher writes again in each run.
  private static let mark = "  # set by testnet --chain"

  let chain: LocalChain

  /// Starts the chain.
  init(directory: RunDirectory) async throws {
    guard LocalChain.isInstalled else { throw TestnetError.noChain }
    // The chain of a former run is gone. Under the same id, its nodes would take that for a reorganisation.
    let id = directory.holdsNode(1) ? Int64.random(in: 1_000_000..<2_000_000) : LocalChain.standardID
    do {
      chain = try await LocalChain(id: id, log: directory.path + "/chain.log")
    } catch let error as ProcessError {
      throw TestnetError.process(error)
    }
  }

  /// Where a provider's earnings go. Nobody has the key.
  static func payout(of node: Int) -> String {
    let digits = String(node)
    return "0x" + String(repeating: "9", count: 36) + String(repeating: "0", count: 4 - digits.count) + digits
  }

  /// The lines of a node's `config.yaml`.
  func settings(of node: Int, role: TestnetNode.Role) -> [String] {
    let wallet =
      switch role {
      case .provider: chain.settings("poll: 5s", "payout: '\(Self.payout(of: node))'") + "credit: {stranger: 0}"
      case .renter: chain.settings("poll: 5s", "idle: 2m")
      }
    return wallet.split(separator: "\n").map(String.init)
  }

  /// Puts lines into a node's `config.yaml`, in the place of those of a former run.
  static func configure(_ directory: String, with settings: [String]) throws(TestnetError) {
    let path = directory + "/config.yaml"
    let before = (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
    let kept = before.split(separator: "\n", omittingEmptySubsequences: false).filter { !$0.hasSuffix(mark) }
    let after = (settings.map { $0 + mark } + kept.map(String.init)).joined(separator: "\n")
    guard after != before else { return }
    do {
      try after.write(toFile: path, atomically: true, encoding: .utf8)
    } catch {
      throw .system("writing", path: path, reason: error.localizedDescription)
    }
  }

  /// Gives a node gas, and a renter tokens too. Returns when its wallet has seen them.
  func fund(_ node: TestnetNode) async throws {
    do {
      guard let address = try await node.client.call(API.wallet).address else { throw TestnetError.noChain }
      try chain.fund(address, micros: node.role == .renter ? Self.renterMicros : 0)
      let deadline = ContinuousClock.now + .seconds(TestnetNode.startSeconds)
      while try await node.client.call(API.wallet).gasTransactions ?? 0 == 0 {
        guard ContinuousClock.now < deadline else {
          throw TestnetError.notReady(
            node: node.number, seconds: TestnetNode.startSeconds, log: node.log, tail: node.logTail())
        }
        try await Task.sleep(for: .milliseconds(100))
      }
    } catch let error as NodeClientError {
      throw TestnetError.request(node: node.number, reason: error)
    }
  }
}
