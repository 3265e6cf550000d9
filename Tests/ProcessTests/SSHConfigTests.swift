import Foundation
import Testing

extension NodeProcessTests {
  @Suite("The user's ssh", .timeLimit(.minutes(5)))
  struct SSHConfigTests {
    private let home: TemporaryDirectory
    private let include = "Include p2pnode_hosts"
    private let key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIbrCMUlldQ210tH5qnySaA378FD55FUeysa8jlA9rzu ann@desk"

    /// A home directory with a node whose name a shell would take apart, and with a public key.
    init() throws {
      home = try TemporaryDirectory()
      for name in ["a node's 100%", ".ssh"] {
        try FileManager.default.createDirectory(atPath: home.file(name), withIntermediateDirectories: false)
      }
      try home.write(TestMarket.genesisText(name: "ssh").utf8, to: "a node's 100%/network.json")
      try home.write("\(key)\n".utf8, to: ".ssh/id_ed25519.pub")
    }

    private var node: String { home.file("a node's 100%") }
    private var configuration: String { home.file(".ssh/config") }
    private var hosts: String { home.file(".ssh/p2pnode_hosts") }

    private func setUp(_ options: String...) async throws -> FinishedCommand {
      try await NodeBinary.run(["ssh-config", "--data", node] + options, environment: ["HOME": home.path])
    }

    private func text(_ path: String) throws -> String {
      String(decoding: try Data(contentsOf: URL(fileURLWithPath: path)), as: UTF8.self)
    }

    private func mode(_ path: String) throws -> Int? {
      try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int
    }

    @Test("the hosts are written once, and the user's own key comes in only when it is named")
    func first() async throws {
      for _ in 0..<2 {
        let result = try await setUp()
        #expect(result.isSuccess, "\(result)")
        #expect(try text(configuration) == "\(include)\n")
      }
      #expect(try [configuration, hosts, node + "/ssh/id_ed25519"].map(mode) == [0o600, 0o600, 0o600])
      #expect(try !text(node + "/ssh/authorized_keys").contains(key))
      #expect(try await setUp("--key", home.file(".ssh/id_ed25519.pub")).isSuccess)
      let keys = try text(node + "/ssh/authorized_keys").split(separator: "\n")
      #expect(keys.count == 2 && keys.contains(Substring(key)), "\(keys)")
    }

    @Test(
      "ssh understands the hosts, also where a path has blanks, quotation marks and percent signs",
      .enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/ssh"), "ssh is not here"))
    func understood() async throws {
      #expect(try await setUp().isSuccess)
      let read = try await FinishedCommand.run("/usr/bin/ssh", ["-G", "-F", hosts, "lease-52c1"])
      let options = Dictionary(
        read.output.split(separator: "\n").map { line in
          let words = line.split(separator: " ", maxSplits: 1).map(String.init)
          return (words[0], words.last ?? "")
        }, uniquingKeysWith: { first, _ in first })
      #expect(options["user"] == "root")
      #expect(options["identitiesonly"] == "yes")
      #expect(options["stricthostkeychecking"] == "false")
      let path = node.replacingOccurrences(of: "%", with: "%%")
      #expect(options["identityfile"] == path + "/ssh/id_ed25519")
      #expect(
        options["proxycommand"]?.hasSuffix(
          "p2pnode connect %n --data '\(path.replacingOccurrences(of: "'", with: "'\\''"))'") == true, "\(read.output)")
      let printed = try await setUp("--print")
      #expect(try text(hosts).hasSuffix("\n" + printed.output))
    }

    @Test(
      "a lease gets neither agent nor display, also with hosts that an earlier version wrote, unless ssh is told to",
      .enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/ssh"), "ssh is not here"))
    func forwarding() async throws {
      func forwarded(_ options: String...) async throws -> [Substring] {
        let read = try await FinishedCommand.run(
          "/usr/bin/ssh", ["-G", "-F", configuration] + options + ["lease-52c1"])
        return read.output.split(separator: "\n").filter { $0 == "forwardagent yes" || $0 == "forwardx11 yes" }
      }
      func connect() async throws -> String {
        try await NodeBinary.run(["connect", "lease-52c1", "--data", node], environment: ["HOME": home.path]).error
      }
      // ssh finds relative includes in the real home, whatever HOME says.
      try home.write("Include \(hosts)\nHost *\n  ForwardAgent yes\n  ForwardX11 yes\n".utf8, to: ".ssh/config")
      #expect(try await setUp().isSuccess)
      #expect(try await forwarded() == [])
      #expect(try await forwarded("-A") == ["forwardagent yes"])

      let current = try text(hosts)
      try home.write(current.replacing("  ForwardAgent no\n  ForwardX11 no\n", with: "").utf8, to: ".ssh/p2pnode_hosts")
      #expect(try await forwarded().count == 2)
      #expect(try await connect().contains("run the command again"))
      #expect(try text(hosts) == current)
      #expect(try await connect().contains("no node is running"))
    }

    @Test("what the user has written stays, with its mode, its line ends and its link")
    func kept() async throws {
      let written = "# mine\r\nHost a\r\n  User b\r\n  Include p2pnode_hosts\r\n"
      try home.write(written.utf8, to: "dotfile")
      try FileManager.default.setAttributes([.posixPermissions: 0o640], ofItemAtPath: home.file("dotfile"))
      try FileManager.default.createSymbolicLink(atPath: configuration, withDestinationPath: "../dotfile")
      for _ in 0..<2 {
        #expect(try await setUp().isSuccess)
        #expect(try text(home.file("dotfile")) == "\(include)\r\n\(written)")
      }
      #expect(try FileManager.default.destinationOfSymbolicLink(atPath: configuration) == "../dotfile")
      #expect(try mode(home.file("dotfile")) == 0o640)
    }

    @Test("a line that includes the hosts in other words is enough")
    func included() async throws {
      let written = "ServerAliveInterval=5\n  include \"~/.ssh/other\" ~/.ssh/p2pnode_hosts\n"
      try home.write(written.utf8, to: ".ssh/config")
      #expect(try await setUp().isSuccess)
      #expect(try text(configuration) == written)
    }

    @Test("a configuration that cannot be changed safely is left alone, and the line is said")
    func obstacles() async throws {
      let utf16: [UInt8] = [0xFF, 0xFE] + "Host a\n".utf8.flatMap { [$0, 0] }
      for (bytes, mode, why) in [
        (utf16, 0o600, "it is not plain text"), (Array("Host a\n".utf8), 0o400, "it is read-only"),
      ] {
        try home.write(bytes, to: ".ssh/config")
        try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: configuration)
        let result = try await setUp()
        #expect(
          result
            == .failure(
              "error: \(configuration) was not changed: \(why). Add this line at the top of it: \(include)"))
        #expect(try Data(contentsOf: URL(fileURLWithPath: configuration)) == Data(bytes))
      }
    }

    @Test("a file that somebody else made is not replaced, and a file without a key is refused")
    func refused() async throws {
      try home.write("Host b\n".utf8, to: ".ssh/p2pnode_hosts")
      #expect(
        try await setUp()
          == .failure("error: \(hosts) was not written by this command; move it away, or use --print"))
      #expect(try text(hosts) == "Host b\n")
      #expect(
        try await setUp("--key", hosts).error.hasPrefix(
          "error: \(hosts) contains no public key; expected a line such as"))
    }

    @Test("without a node, ssh and connect say how to start one")
    func noNode() async throws {
      for words in [
        ["ssh", "52c1"], ["ssh", "52c1", "--data", node, "ls"], ["connect", "lease-52c1", "--data", node],
      ] {
        let result = try await NodeBinary.run(words, environment: ["HOME": home.path, "P2PNODE_DATA": node])
        #expect(result.exit == .status(words[0] == "ssh" ? 255 : 1))
        #expect(
          result.error == "error: no node is running at \(node); start one: p2pnode run --data \(node.shellWord)\n")
      }
    }
  }
}
