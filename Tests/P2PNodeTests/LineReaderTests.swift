import Glibc
import NodeAPI
import NodeConsole
import TestFiles
import Testing

@testable import P2PNode

@Suite("A script's lines")
struct LineReaderTests {
  /// The lines of a pipe that contains `bytes`, written while they are read.
  private func lines(of bytes: [UInt8]) throws -> [String] {
    let directory = try TemporaryDirectory()
    let path = directory.file("script")
    let writer = open(path, O_WRONLY | O_CREAT, 0o600)
    #expect(bytes.withUnsafeBytes { write(writer, $0.baseAddress, $0.count) } == bytes.count)
    close(writer)
    let descriptor = open(path, O_RDONLY)
    defer { close(descriptor) }
    var reader = LineReader(descriptor: descriptor)
    var lines: [String] = []
    while let line = reader.next() { lines.append(line) }
    return lines
  }

  @Test("they are the same however an editor has saved the script")
  func forms() throws {
    let text = "status\r\n\r\nbook ö"
    let expected = ["status", "", "book ö"]
    #expect(try lines(of: Array("status\n\nbook ö\n".utf8)) == expected)
    #expect(try lines(of: Array("\u{FEFF}\(text)".utf8)) == expected)
    #expect(try lines(of: ("\u{FEFF}" + text).utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }) == expected)
    #expect(try lines(of: []) == [])
  }

  @Test("a line is given out as soon as it is complete")
  func answersBetween() {
    var ends: [Int32] = [0, 0]
    #expect(pipe(&ends) == 0)
    defer { for end in ends { close(end) } }
    var reader = LineReader(descriptor: ends[0])
    for line in ["first", "second"] {
      #expect((line + "\n").withCString { write(ends[1], $0, strlen($0)) } == line.utf8.count + 1)
      #expect(reader.next() == line)
    }
  }

  @Test("of a line without end only so much is kept that it is refused, and the next one is read")
  func endless() throws {
    let found = try lines(of: [UInt8](repeating: 0x78, count: 1 << 20) + Array("\nstatus\n".utf8))
    #expect(found.map(\.utf8.count) == [CommandParser.maximumLineBytes + 1, 6])
    let error = #expect(throws: CommandError.self) { try CommandParser.words(of: found[0]) }
    #expect(error?.description == "the line is too long: the limit is 65536 bytes")
    #expect(try CommandParser.words(of: String(found[0].dropLast())).count == 1)
  }
}
