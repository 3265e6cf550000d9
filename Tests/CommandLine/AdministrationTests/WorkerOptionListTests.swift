import Testing

@testable import Administration
@testable import P2PNode

@Suite("Changing a worker's options")
struct WorkerOptionListTests {
  private let saved = WorkerOptionList(["--gpu=1", "--max-upload", "5", "--idle", "--pool a", "--only-to", "a.example"])

  @Test("an addition keeps the other options, extends lists and replaces single values")
  func addition() {
    let added = WorkerOptionList(["--max-upload", "9", "--only-to", "b.example", "--gpu", "1"])
    let expected = "--gpu 1 --idle=--pool a --only-to a.example --max-upload 9 --only-to b.example"
    #expect(saved.words(adding: added).joined(separator: " ") == expected)
  }

  @Test("a replacement names all that it drops, however the options are spelled")
  func replacement() {
    let dropped = saved.options(missingFrom: WorkerOptionList(["--gpu", "1", "--max-upload=9"]))
    #expect(dropped.map(\.name) == ["--max-upload", "--idle", "--only-to"])
  }
}
