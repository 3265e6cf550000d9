import ChainClient
import Foundation

/// The chain in `Testnet/Chain`, with stand-ins for USDC and the channel contract. It ends with this process, and keeps
/// nothing.
public final class LocalChain: Sendable {
  /// What the program prints when it is ready.
  private struct Greeting: Decodable {
    let url: String
    let token: String
  }

  /// The usual id of a chain for development.
  public static let standardID: Int64 = 31337

  /// The checkout that this was built from.
  public static let root = URL(fileURLWithPath: #filePath + "/../../..").standardized.path
  /// The Python that has the packages of the chain and of the tests.
  public static let python = root + "/.build/python/bin/python3"
  private static let timeout = Duration.seconds(180)

  /// The chain's id.
  public let id: Int64
  /// Its JSON-RPC server.
  public let url: String
  /// Its token.
  public let token: String
  private let process: ChildProcess

  /// Whether `scripts/setup --chain` has installed what it needs.
  public static var isInstalled: Bool {
    FileManager.default.fileExists(atPath: root + "/.build/python/installed-chain.txt")
  }

  /// Starts the chain, and waits until it answers.
  ///
  /// - Parameters:
  ///   - isPublic: whether its server allows only five requests a second and refuses logs, as Base's public one does.
  ///   - host: the address that it listens on.
  ///   - launcher: the words before its command, the first of which is a path.
  ///   - log: the file for its errors.
  public init(
    id: Int64 = LocalChain.standardID, isPublic: Bool = true, host: String = "127.0.0.1", launcher: [String] = [],
    log: String
  ) async throws {
    let errors = ProcessLog(path: log)
    let output = ProcessLog(path: log + ".ready")
    unlink(output.path)
    let command = launcher + [Self.python, Self.root + "/Testnet/Chain/chain.py"]
    let process = try ChildProcess(
      executable: command[0],
      arguments: command.dropFirst() + ["--chain-id", "\(id)", "--host", host] + (isPublic ? [] : ["--private"]),
      environment: ProcessInfo.processInfo.environment, output: try output.open(), error: try errors.open())
    let deadline = ContinuousClock.now + Self.timeout
    var greeting: Greeting?
    while greeting == nil, process.exit == nil, .now < deadline {
      try await Task.sleep(for: .milliseconds(20))
      greeting = try? JSONDecoder().decode(Greeting.self, from: Data(output.tail().utf8))
    }
    guard let greeting else { throw ProcessError.failed("the chain", exit: process.exit, tail: errors.tail()) }
    self.id = id
    self.process = process
    url = greeting.url
    token = greeting.token
  }

  deinit { process.closeInput() }

  /// The line of `config.yaml` that gives a node a wallet here. The chain's own currency is worth nothing, so every
  /// claim is worth its gas.
  ///
  /// - Parameter more: further settings under `wallet`, such as `payout: …`.
  public func settings(_ more: String...) -> String {
    let usual = ["chain: \(id)", "rpc: '\(url)'", "token: '\(token)'", "confirmations: 1", "gas_rate: 0"]
    return "wallet: {\((usual + more).joined(separator: ", "))}\n"
  }

  /// Gives an address tokens, and with `gas` one unit of the chain's own currency.
  public func fund(_ address: String, micros: Int64, gas: Bool = true) throws {
    try call("test_fund", address, micros, gas ? "1000000000000000000" : "0")
  }

  /// The tokens of an address, in micro-units.
  public func tokens(of address: String) throws -> Int64 {
    guard let tokens = (try call("test_balances", address) as? [String: Any])?["tokens"] as? Int else {
      throw ProcessError.system("test_balances", path: url, reason: "the answer has no tokens")
    }
    return Int64(tokens)
  }

  /// Calls a method, such as one of those in `control_methods.py`. The parameters and the result are JSON values.
  @discardableResult
  public func call(_ method: String, _ parameters: Any...) throws -> Any {
    guard let endpoint = RPCEndpoint(url) else { throw ProcessError.system(method, path: url, reason: "not a URL") }
    let request = try JSONSerialization.data(withJSONObject: ["id": 1, "method": method, "params": parameters])
    let body = try RPCSession(endpoint).post(request).body
    guard let result = (try JSONSerialization.jsonObject(with: body) as? [String: Any])?["result"] else {
      throw ProcessError.system(method, path: url, reason: String(decoding: body, as: UTF8.self))
    }
    return result
  }
}
