import CommandSupport
import Files
import Foundation
import NodeCrypto
import Programs

/// A backup: a line with the format's name, the node's key file, and tar archives in a ``SealedStream`` for that key.
///
/// So making one needs no passphrase, and opening one needs nothing but the passphrase that the key had then.
enum SealedArchive {
  private static let firstLine: [UInt8] = Array("p2pnode-backup-v1\n".utf8)
  /// The content of each chunk but the last, which is shorter.
  private static let chunkBytes: Int = 1 << 20

  final class Writer {
    private let path: String
    private let file: FileHandle
    private let stream: SealedStream
    private var unsealed: [UInt8] = []

    /// - Parameter key: the bytes of `identity.key`.
    init(to file: FileHandle, named path: String, key: [UInt8]) throws {
      guard let stream = SealedStream(for: try IdentityFile.publicKey(in: key)) else { throw IdentityFileError.damaged }
      self.path = path
      self.file = file
      self.stream = stream
      try write(firstLine + key + stream.header)
    }

    /// Adds what `tar` packs with these arguments.
    func pack(_ arguments: [String]) throws {
      // Only this format keeps exact times, by which a workspace tells local edits.
      try Program.run("tar", ["--format=posix", "-cf", "-"] + arguments, piping: .output) { packed in
        while let piece = try packed.read(upToCount: chunkBytes - unsealed.count), !piece.isEmpty {
          unsealed += piece
          if unsealed.count == chunkBytes { try write(stream.seal(exchange(&unsealed, with: []), isLast: false)) }
        }
      }
    }

    /// Returns once all is on disk.
    func finish() throws {
      try write(stream.seal(unsealed, isLast: true))
      try file.synchronize()
    }

    private func write(_ bytes: [UInt8]) throws(FileError) {
      if let problem = WholeFile.write(bytes, to: file.fileDescriptor) { throw .unwritable(path: path, errno: problem) }
    }
  }

  struct Reader {
    /// The bytes of `identity.key`.
    let key: [UInt8]
    private let path: String
    private let file: FileHandle

    /// Nil for any other file, such as the plain tar archive of a release up to 0.3.0.
    init?(_ path: String) throws {
      guard let file = FileHandle(forReadingAtPath: path) else { throw FileError.unreadable(path: path, errno: errno) }
      guard try file.bytes(upTo: firstLine.count) == firstLine else { return nil }
      self.path = path
      self.file = file
      key = try file.bytes(upTo: IdentityFile.byteCount)
      guard (try? IdentityFile.publicKey(in: key)) != nil else { throw damage }
    }

    /// Writes the tar archives, one after another.
    func open(with identity: Identity, into output: FileHandle) throws {
      let header = try file.bytes(upTo: SealedStream.headerByteCount)
      guard let stream = SealedStream(header: header, openedBy: identity) else { throw damage }
      while let (content, isLast) = stream.open(try file.bytes(upTo: chunkBytes + SealedStream.overhead)) {
        try output.write(contentsOf: content)
        if isLast { return }
      }
      throw damage
    }

    private var damage: CommandFailure { CommandFailure("\(path) is damaged or incomplete; try another backup") }
  }
}

extension FileHandle {
  fileprivate func bytes(upTo count: Int) throws -> [UInt8] { Array(try read(upToCount: count) ?? Data()) }
}
