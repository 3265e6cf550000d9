import Foundation
import Programs
import TestFiles
import Testing
import Workspaces

@testable import Renting

@Suite("What an upload leaves at home")
struct SecretFileTests {
  struct Example: Decodable {
    let name, content: String
    let isSecret: Bool
  }

  private let folder: TemporaryDirectory

  init() throws { folder = try TemporaryDirectory() }

  private static func examples() throws -> [Example] {
    let file = repositoryRoot.appending(path: "Tests/Fixtures/secrets.json")
    return try JSONDecoder().decode([Example].self, from: Data(contentsOf: file))
  }

  private func shell(_ script: String) throws { try Program.run("sh", ["-ec", "cd \(folder.path); \(script)"]) }

  @Test("secrets are known by their names and their contents", arguments: try examples())
  func rule(example: Example) throws {
    try shell("mkdir -p $(dirname \(example.name))")
    _ = try folder.write(example.content, to: example.name)
    #expect(SecretFile.isSecret(example.name, in: folder.path) == example.isSecret)
  }

  @Test("in a home directory, private settings count too, but not downloads or ordinary files")
  func home() throws {
    let names = [".tool/login", ".cache/model", ".ollama/models/blobs/1", "notes"]
    try shell("umask 077; for f in \(names.joined(separator: " ")); do mkdir -p $(dirname $f); echo x > $f; done")
    try shell("echo x > .bashrc; chmod 644 .bashrc")
    #expect((names + [".bashrc"]).filter { SecretFile.isSecret($0, in: folder.path, isHome: true) } == [".tool/login"])
    #expect(!SecretFile.isSecret(".tool/login", in: folder.path))
  }

  @Test(
    "both ignore files apply, .skyignore decides between them, and a secret stays whatever they say",
    arguments: ["", "git init -q .; git add -f 'data [1]/tracked.bin';", "git init -q 'data [1]';"],
    ["cat", "sed 's/$/\\r/' | iconv -t UTF-16"])
  func ignoreFiles(repository: String, saving: String) throws {
    try shell(
      """
      mkdir -p 'data [1]/data' 'data [1]/sub'; cd 'data [1]'
      touch a.py .env run.log keep.log data/x top sub/top tracked.bin
      printf '*.log\\n' > .gitignore
      printf '# Large.\\ndata*/ \\n/top\\n*.bin\\n!keep.log\\n!.env\\n' | \(saving) > .skyignore
      cd ..; \(repository)
      """)
    let files = try LocalFiles(folder.path + "/data [1]", without: "/none")
    #expect(files.names?.sorted() == [".gitignore", ".skyignore", "a.py", "keep.log", "sub/top"])
    #expect(files.secrets == [".env"])
    #expect(try files.leftOut() == ["data/", "run.log", "top", "tracked.bin"])
  }
}
