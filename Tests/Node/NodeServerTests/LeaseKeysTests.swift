import Foundation
import NodeAPI
import NodeFiles
import Testing
import WorkerProtocol

@testable import NodeServer

@Suite("The ssh keys of a node's directory")
struct LeaseKeysTests {
  private let directory: SettingsDirectory
  private let keys: LeaseKeys

  init() throws {
    directory = try SettingsDirectory()
    keys = LeaseKeys(DataDirectory(path: directory.path))
  }

  private func text(_ path: String) throws -> String { try String(contentsOfFile: path, encoding: .utf8) }

  @Test("a new node has a pair that may come in, and keeps it")
  func own() throws {
    #expect(try keys.authorized() == [])
    #expect(try keys.prepare() == 1)
    let line = try text(keys.privateFile + ".pub").trimmingCharacters(in: .newlines)
    #expect(try keys.authorized() == [SSHPublicKey(line)?.key], "a provider gets no comment")
    let attributes = try FileManager.default.attributesOfItem(atPath: keys.privateFile)
    #expect(attributes[.posixPermissions] as? Int == 0o600)
    let before = try text(keys.privateFile)
    #expect(try keys.prepare() == 0)
    #expect(try text(keys.privateFile) == before)
  }

  @Test(
    "OpenSSH reads the private key, and it belongs to the public one",
    .enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/ssh-keygen"), "ssh-keygen is not here"))
  func openSSH() throws {
    try keys.prepare()
    let (process, output) = (Process(), Pipe())
    process.executableURL = URL(fileURLWithPath: "/usr/bin/ssh-keygen")
    process.arguments = ["-y", "-P", "", "-f", keys.privateFile]
    process.standardOutput = output
    try process.run()
    let read = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    #expect(process.terminationStatus == 0)
    #expect(read == (try text(keys.privateFile + ".pub")))
  }

  @Test("the personal keys that an earlier release has copied are disabled once, and chosen ones stay")
  func copiedKeys() throws {
    func newKey(_ name: String) throws -> SSHPublicKey {
      let other = LeaseKeys(DataDirectory(path: "\(directory.path)/\(name)"))
      try other.prepare()
      return try #require(try other.authorized().first.flatMap(SSHPublicKey.init))
    }
    let (personal, chosen) = (try newKey("personal"), try newKey("chosen"))
    try keys.prepare(adding: [personal, chosen])
    #expect(try keys.disableCopies { [personal] } == nil, "a new node has copied nothing")

    try FileManager.default.removeItem(atPath: directory.path + "/ssh/chosen")
    #expect(try keys.disableCopies { [personal] } != nil)
    #expect(try Array(keys.authorized().dropFirst()) == [chosen.key])
    try keys.prepare(adding: [personal])
    #expect(try keys.disableCopies { [personal] } == nil)
    #expect(try keys.authorized().contains(personal.key))
  }

  @Test("further keys are added once, and what people write into the file stays")
  func further() throws {
    try keys.prepare()
    let other = LeaseKeys(DataDirectory(path: directory.path + "/other"))
    try FileManager.default.createDirectory(atPath: directory.path + "/other", withIntermediateDirectories: false)
    try other.prepare()
    let key = try #require(try other.authorized().first.flatMap(SSHPublicKey.init))
    let edited = "# mine\n" + (try text(keys.authorizedFile)) + "nonsense"
    try Data(edited.utf8).write(to: URL(fileURLWithPath: keys.authorizedFile))
    #expect(try keys.prepare(adding: [key, key]) == 1)
    #expect(try text(keys.authorizedFile) == "\(edited)\n\(key.line)\n")
    #expect(try keys.authorized().count == 2)
  }
}
