import Foundation
import NodeProcesses

/// A local EVM chain with a token, and a wallet.
final class TestChain {
  private static let program = TestPython.root + "/Tests/ProcessTests/Client/chain.py"

  /// The lines of `pay` for a node that takes the token and confirms it by itself.
  let settings: String
  private let url: String
  private let process: ChildProcess

  init() async throws {
    let directory = try TemporaryDirectory()
    process = try ChildProcess(
      executable: TestPython.path, arguments: [Self.program, "serve"], environment: NodeBinary.environment,
      input: .file("/dev/null"),
      output: directory.file("out"), error: directory.file("err"))
    let lines: [String] = try await eventually("the chain runs", within: .seconds(180)) {
      let lines = try String(contentsOfFile: directory.file("out"), encoding: .utf8).components(separatedBy: "\n")
      return lines.count > 2 ? lines : nil
    }
    url = lines[0]
    settings = """
        token: \(lines[1])
        confirm: \(TestPython.root)/Packaging/p2pnode-confirm-evm --rpc \(url) --from-block 0 --confirmations 2 --step 2
      """
  }

  deinit { process.send(SIGKILL) }

  /// Pays a link, and adds the block that confirms it.
  func pay(_ link: String) async throws {
    let wallet = """
      import subprocess, sys
      for words in ["pay", "\(url)", open(sys.argv[1]).read()], ["mine", "\(url)"]:
          subprocess.run([sys.executable, "\(Self.program)", *words], check=True)
      """
    _ = try await TestPython.run(wallet, on: link)
  }
}
