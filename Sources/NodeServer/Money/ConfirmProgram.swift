import Accounts
import Foundation
import Market
import NodeAPI
import NodeCrypto

/// Runs the owner's program: it reads the expected payments as JSON, and prints the ids of those that have come.
struct ConfirmProgram: Sendable {
  typealias Expected = (payment: Payment, earlier: Int)

  private static let seconds = 60
  private static let mostBytes = 4 << 20

  /// Where it runs, and where the input and output of its last run stay for the owner to look at.
  let directory: String

  private struct Item: Encodable {
    let id, payer, reference, amount: String
    let way, address, currency, contract: String
    let chain, decimals, timeMs: Int64
    let earlier: Int
  }

  private struct Failure: Error, CustomStringConvertible { let description: String }

  func run(_ command: String, expecting expected: [Expected]) throws -> [Expected] {
    let items = expected.compactMap { payment, earlier in
      payment.way.map {
        Item(
          id: payment.id.hex, payer: payment.payer.hex, reference: payment.reference, amount: payment.sentText,
          way: "\($0.kind)", address: $0.address,
          currency: $0.currency, contract: $0.contract, chain: $0.chain, decimals: $0.decimals,
          timeMs: payment.time.milliseconds, earlier: earlier)
      }
    }
    try NodeJSON.encode(items).write(to: URL(fileURLWithPath: directory + "/confirm.in"))
    let process = Process()
    process.executableURL = URL(fileURLWithPath: "/bin/sh")
    let script =
      #"cd "$0" && exec timeout -s KILL \#(Self.seconds) /bin/sh -c "$1" < confirm.in > confirm.out 2> confirm.err"#
    process.arguments = ["-c", script, directory, command]
    process.environment = ProcessInfo.processInfo.environment.filter { !$0.key.hasPrefix("P2PNODE_") }
    let ended = DispatchSemaphore(value: 0)
    process.terminationHandler = { _ in ended.signal() }
    try process.run()
    guard ended.wait(timeout: .now() + .seconds(Self.seconds)) == .success else {
      throw Failure(description: "it did not end within \(Self.seconds) s")
    }
    guard process.terminationStatus == 0 else {
      throw Failure(
        description: "status \(process.terminationStatus): \(try lines("confirm.err").last?.prefix(300) ?? "")")
    }
    let ids = Set(try lines("confirm.out"))
    return expected.filter { ids.contains($0.payment.id.hex[...]) }
  }

  private func lines(_ name: String) throws -> [Substring] {
    String(decoding: PlainText.utf8(try InputFile.read("\(directory)/\(name)", limit: Self.mostBytes)), as: UTF8.self)
      .split(whereSeparator: \.isNewline)
  }
}
