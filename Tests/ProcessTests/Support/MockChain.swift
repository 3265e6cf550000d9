import Foundation
import NodeProcesses

/// A mock of an EVM chain's RPC server on loopback. It starts much faster than ``TestChain``, and runs no contract.
final class MockChain {
  let url: String
  private let directory: TemporaryDirectory
  private let process: ChildProcess

  init() async throws {
    let directory = try TemporaryDirectory()
    self.directory = directory
    process = try ChildProcess(
      executable: TestPython.path, arguments: [TestPython.root + "/Tests/ProcessTests/Client/mock_chain.py"],
      environment: NodeBinary.environment, input: .file("/dev/null"), output: directory.file("out"),
      error: directory.file("err"))
    url = try await eventually("the mock chain runs") { () -> String? in
      let output = try String(contentsOfFile: directory.file("out"), encoding: .utf8)
      return output.hasSuffix("\n") ? String(output.dropLast()) : nil
    }
  }

  deinit { process.send(SIGKILL) }

  /// The settings of a node that takes the token and confirms it with the packaged program.
  func settings(rate: String) -> String {
    """
    pay:
      token:
        address: "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"
        contract: "0xfB6916095ca1df60bB79Ce92cE3Ea74c37c5d359"
        chain: 1337
        rate: "\(rate)"
      confirm: \(TestPython.root)/Packaging/p2pnode-confirm-evm --rpc \(url) --from-block 0 --confirmations 1
    """
  }

  /// Adds a transfer of an amount in millionths of a token.
  func send(units: Int64) async throws {
    let wallet = """
      import json, sys, urllib.request
      request = {"method": "send", "params": [int(open(sys.argv[1]).read())]}
      urllib.request.urlopen("\(url)", json.dumps(request).encode()).read()
      """
    _ = try await TestPython.run(wallet, on: "\(units)")
  }
}
