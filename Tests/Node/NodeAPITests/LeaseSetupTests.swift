import NodeAPI
import Testing
import WorkerProtocol

@testable import APIFixtures

@Suite("What a lease may run")
struct LeaseSetupTests {
  private func problem(_ change: (inout LeaseSetupDocument) -> Void) -> String? {
    var setup = LeaseSetupDocument(image: "docker.io/pytorch/pytorch:latest", command: "ls", keys: [publicKey])
    change(&setup)
    do throws(LeaseSetupError) {
      try setup.check()
      return nil
    } catch { return error.description }
  }

  @Test("an image of any registry is allowed, also by its digest")
  func images() {
    for image in ["debian", "localhost:5000/a/b_c:1.2", "ghcr.io/x/y@sha256:" + String(repeating: "0", count: 64)] {
      #expect(problem { $0.image = image } == nil, "\(image)")
    }
  }

  @Test(
    "an image's name cannot be an option or a shell's line", arguments: ["", "--privileged", "a b", "a;b", "a\n", "é"])
  func badImages(name: String) {
    #expect(problem { $0.image = name }?.hasPrefix("image is \"") == true)
  }

  @Test("commands, variables and keys are bounded")
  func bounds() {
    #expect(problem { $0.command = "" } == "command is 0 bytes long; allowed: 1 to 16384, without NUL bytes")
    #expect(
      problem { $0.command = String(repeating: "a", count: 16385) }?.hasPrefix("command is 16385 bytes long") == true)
    #expect(problem { $0.command = "a\0b" } != nil)
    #expect(problem { $0.environment = ["HF_TOKEN": "a=b\nc", "_x": ""] } == nil)
    for name in ["", "1A", "A-B", "A=B", "Ä"] { #expect(problem { $0.environment = [name: "1"] } != nil, "\(name)") }
    #expect(
      problem { $0.environment = ["A": "\0"] }
        == "the environment variable A is 1 bytes long; allowed: at most 16384, without NUL bytes")
    #expect(
      problem { setup in setup.environment = Dictionary(uniqueKeysWithValues: (0...256).map { ("A\($0)", "") }) }
        == "there are 257 variables; allowed: at most 256")
    #expect(problem { $0.keys = [] } == nil)
    #expect(problem { $0.keys = Array(repeating: publicKey, count: 65) } == "there are 65 keys; allowed: at most 64")
  }

  @Test("a key is one line without options, and not a private one")
  func keys() {
    let words = publicKey.split(separator: " ").map(String.init)
    #expect(SSHPublicKey("  \(words[0])   \(words[1]) ")?.line == "\(words[0]) \(words[1])")
    for line in [
      "", "# a comment", words[0], words[1], "ssh-rsa \(words[1])", "\(words[0]) \(words[1].dropLast(40))",
      "command=\"ls\" \(publicKey)", "\(publicKey)\n\(publicKey)", "-----BEGIN OPENSSH PRIVATE KEY-----",
      "\(words[0]) \(words[1]) \u{1B}[2J",
    ] { #expect(SSHPublicKey(line) == nil, "\(line)") }
  }

  @Test("the names of variables are the same in JSON, whatever their case")
  func json() throws {
    let setup = LeaseSetupDocument(environment: ["HF_TOKEN": "1", "myName": "2", "snake_case": "3"], keys: [])
    let json = try NodeJSON.text(setup)
    #expect(json == #"{"environment":{"HF_TOKEN":"1","myName":"2","snake_case":"3"},"keys":[]}"#)
    #expect(try NodeJSON.decodeStrictly(LeaseSetupDocument.self, from: json.utf8) == setup)
  }
}
