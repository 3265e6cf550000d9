import Foundation
import NodeCrypto
import NodeFiles
import TestFiles
import Testing

@testable import CommandSupport
@testable import Commands
@testable import P2PNode

@Suite("Creating a node")
struct NodeCreationTests {
  private let temporary: TemporaryDirectory
  private let networkFile: String

  init() throws {
    temporary = try TemporaryDirectory()
    networkFile = try temporary.write(Self.genesis, to: "genesis.json")
  }

  private static let genesis = """
    {
      "format": "p2pnode-network-v1", "name": "test", "currency": "USD", "slot_seconds": 10,
      "gpu_classes": [
        {"id": "a", "vendor": "v", "model": "m", "interface": "i", "vram_mib": 1, "board_power_watts": 1}
      ],
      "limits": {
        "skew_ms": 2000, "tick_ms": 5000, "proposal_ms": 6000, "retry_ms": 5000, "operations_per_entry": 256,
        "entry_bytes": 32000, "entries_per_second": 1000, "entry_burst": 5000, "open_orders_per_author": 50000,
        "gpus_per_order": 4096, "lot_gpus": 1, "price_micros": 1000000000, "price_tick_micros": 1,
        "horizon_ms": 2592000000
      },
      "bootstrap": []
    }
    """

  private func create(in directory: DataDirectory, network: String? = nil) throws(NodeCreationError)
    -> NodeCreation.Created
  {
    let path = network ?? networkFile
    return try NodeCreation.create(
      try NodeCreation.genesis(inFile: path), from: path, directory: directory,
      passphrase: { () throws(PassphraseError) in SecretBytes(copying: Array("secret".utf8)) }, cost: .minimal)
  }

  @Test("a new directory is private and holds the exact network file and the encrypted identity")
  func newDirectory() throws {
    let directory = DataDirectory(path: temporary.file("node"))
    let created = try create(in: directory)
    #expect(try temporary.mode("node") == 0o700)
    #expect(try temporary.mode("node/network.json") == 0o600)
    #expect(try temporary.mode("node/identity.key") == 0o600)
    #expect(try Data(contentsOf: URL(fileURLWithPath: directory.networkFile)) == Data(Self.genesis.utf8))
    #expect(try directory.genesis().networkID == Blake2b.hash(Array(Self.genesis.utf8)))
    #expect(try directory.genesis().name == "test")
    let identity = try IdentityFile.load(
      fromDirectory: directory.path, passphrase: SecretBytes(copying: Array("secret".utf8)))
    #expect(identity.nodeID == created.node)
  }

  @Test("an empty directory is used and made private")
  func emptyDirectory() throws {
    let directory = DataDirectory(path: temporary.file("node"))
    try FileManager.default.createDirectory(
      atPath: directory.path, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o755])
    _ = try create(in: directory)
    #expect(try temporary.mode("node") == 0o700)
  }

  @Test("a directory that holds a node is refused and left as it is")
  func holdsNode() throws {
    let directory = DataDirectory(path: temporary.file("node"))
    _ = try create(in: directory)
    let before = try Data(contentsOf: URL(fileURLWithPath: directory.identityFile))
    let error = #expect(throws: NodeCreationError.self) { try create(in: directory) }
    #expect(error == .holdsNode(path: directory.path))
    #expect(try Data(contentsOf: URL(fileURLWithPath: directory.identityFile)) == before)
  }

  @Test("a directory that holds something else is refused")
  func notEmpty() throws {
    let error = #expect(throws: NodeCreationError.self) { try create(in: DataDirectory(path: temporary.path)) }
    #expect(error == .notEmpty(path: temporary.path, holds: "genesis.json"))
    let file = DataDirectory(path: networkFile)
    #expect(throws: NodeCreationError.notDirectory(path: networkFile)) { try create(in: file) }
  }

  @Test("an invalid network file is refused with its name and the error, and nothing is created")
  func wrongNetwork() throws {
    let directory = DataDirectory(path: temporary.file("node"))
    let wrong = try temporary.write(
      Self.genesis.replacing("\"currency\": \"USD\"", with: "\"currency\": \"usd\""), to: "wrong.json")
    let error = #expect(throws: NodeCreationError.self) { try create(in: directory, network: wrong) }
    #expect(error?.description.hasPrefix("\(wrong): network file: currency is ") == true)
    let missing = #expect(throws: NodeCreationError.self) { try create(in: directory, network: "/nowhere") }
    #expect(missing?.description == "network file: could not read /nowhere: No such file or directory")
    #expect(!FileManager.default.fileExists(atPath: directory.path))
  }

  @Test("a network file with other bytes than its text needs is another market, and that is said")
  func peculiarFile() throws {
    let plain = try create(in: DataDirectory(path: temporary.file("plain")))
    #expect(plain.peculiarity == nil)
    let windows = try temporary.write(Self.genesis.replacing("\n", with: "\r\n"), to: "windows.json")
    let other = try create(in: DataDirectory(path: temporary.file("other")), network: windows)
    #expect(other.peculiarity == "Windows line endings" && other.genesis.networkID != plain.genesis.networkID)
  }

  @Test("without a passphrase nothing is created")
  func noPassphrase() throws {
    let directory = DataDirectory(path: temporary.file("node"))
    #expect(throws: NodeCreationError.passphrase(.cancelled)) {
      try NodeCreation.create(
        try NodeCreation.genesis(inFile: networkFile), from: networkFile, directory: directory,
        passphrase: { () throws(PassphraseError) in throw .cancelled }, cost: .minimal)
    }
    #expect(!FileManager.default.fileExists(atPath: directory.path))
  }

  @Test("an identity that cannot be written leaves nothing behind")
  func identityFails() throws {
    var addresses = MarketAddresses()
    addresses.own = try Invitation.address("gpu.example.org")
    let directory = DataDirectory(path: temporary.file("node"))
    #expect(throws: NodeCreationError.self) {
      try NodeCreation.create(
        try NodeCreation.genesis(inFile: networkFile), from: networkFile, addresses: addresses, directory: directory,
        passphrase: { () throws(PassphraseError) in SecretBytes(copying: [UInt8]()) }, cost: .minimal)
    }
    #expect(!FileManager.default.fileExists(atPath: directory.path))
  }
}

@Suite("Passphrases")
struct PassphraseTests {
  private let temporary: TemporaryDirectory

  init() throws {
    temporary = try TemporaryDirectory()
  }

  private func read(_ source: PassphraseSource) throws(PassphraseError) -> String {
    try source.read(isNew: true).withBytes { String(decoding: $0, as: UTF8.self) }
  }

  @Test("the file takes precedence over the environment, and that over the prompt")
  func precedence() {
    let environment = [PassphraseSource.variable: "secret"]
    #expect(PassphraseSource(file: "f", environment: environment) == .file("f"))
    #expect(PassphraseSource(file: nil, environment: environment) == .environment("secret"))
    #expect(PassphraseSource(file: nil, environment: [:]) == .prompt)
  }

  @Test("one line break at the end of a file is not part of the passphrase", arguments: ["", "\n", "\r\n"])
  func lineBreak(end: String) throws {
    #expect(try read(.file(temporary.write("pass phrase \(end)", to: "p"))) == "pass phrase ")
  }

  @Test("what an editor has put before the passphrase is not a part of it")
  func savedByEditor() throws {
    #expect(try read(.file(temporary.write("\u{FEFF}pass phrase\r\n", to: "p"))) == "pass phrase")
    let path = temporary.file("q")
    try Data(("\u{FEFF}pass phrase\r\n").utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] })
      .write(to: URL(fileURLWithPath: path))
    try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: path)
    #expect(try read(.file(path)) == "pass phrase")
  }

  @Test("an identity opens with the same file, whichever version has made it", arguments: ["pass", "\u{FEFF}pass"])
  func earlierVersion(secret: String) throws {
    let directory = DataDirectory(path: temporary.file("node"))
    let identity = Identity.generate()
    try IdentityFile.create(
      identity, inDirectory: directory.path, passphrase: SecretBytes(copying: Array(secret.utf8)), cost: .minimal)
    let source = PassphraseSource.file(try temporary.write("\u{FEFF}pass\n", to: "p"))
    let opened = try IdentityFile.load(
      fromDirectory: directory.path, passphrase: source.read(opening: directory))
    #expect(opened.nodeID == identity.nodeID)
  }

  @Test("an empty passphrase and one that is too long are refused")
  func length() throws {
    #expect(throws: PassphraseError.self) { try read(.environment("")) }
    let long = String(repeating: "x", count: 1025)
    let error = try #require(throws: PassphraseError.self) { try read(.file(temporary.write(long, to: "p"))) }
    #expect(error.description.contains("has 1025 bytes; allowed: 1 to 1024"))
    #expect(try read(.file(temporary.write(long.dropLast() + "\n", to: "q"))).utf8.count == 1024)
  }

  @Test("a file that others may read is refused", arguments: [0o640, 0o604, 0o644])
  func permissions(mode: Int) throws {
    let path = try temporary.write("secret", to: "p", mode: mode)
    let error = try #require(throws: PassphraseError.self) { try read(.file(path)) }
    #expect(error == .tooPermissive(path: path, mode: UInt32(mode)))
    #expect(error.description.contains("chmod 600 \(path)"))
  }

  @Test("the error for a missing file names it")
  func missing() throws {
    let error = try #require(throws: PassphraseError.self) { try read(.file("/nowhere")) }
    #expect(error.description == "passphrase file: could not read /nowhere: No such file or directory")
  }
}

@Suite("The data directory")
struct DataDirectoryTests {
  @Test("it is named by the environment, or else in the home directory")
  func standard() {
    #expect(DataDirectory.standard(environment: ["P2PNODE_DATA": "/d", "HOME": "/h"]).path == "/d")
    #expect(DataDirectory.standard(environment: ["P2PNODE_DATA": "", "HOME": "/h"]).path == "/h/.p2pnode")
    #expect(DataDirectory(path: "/d/").historyFile == "/d/history")
    #expect(DataDirectory(path: "/d").networkFile == "/d/network.json")
  }

  @Test("colours need a terminal that has them, and NO_COLOR turns them off")
  func colours() {
    #expect(!Terminal.showsColours(.output, environment: ["NO_COLOR": "1", "TERM": "xterm"]))
    #expect(!Terminal.showsColours(.output, environment: ["TERM": "dumb"]))
  }
}
