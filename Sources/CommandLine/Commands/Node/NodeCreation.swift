import CommandSupport
import Files
import Foundation
import Market
import NodeAPI
import NodeCrypto
import NodeFiles
import SystemPackage

/// Creates a node: a private directory with a copy of the network file and a new, encrypted identity, or with the one
/// whose file is there already. A failure leaves nothing behind.
package enum NodeCreation {
  /// What was created.
  struct Created {
    let node: NodeID
    let genesis: Genesis
    /// Whether the identity is that of a file that was there: a node that is restored or moved from its key alone.
    let isRestored: Bool

    /// How the network file differs from plain UTF-8. Only in the first format does the id depend on the exact bytes.
    var peculiarity: String? { genesis.format == .v1 ? PlainText.peculiarity(of: genesis.file) : nil }
  }

  /// Reads a network file for a new node.
  package static func genesis(inFile path: String) throws(NodeCreationError) -> Genesis {
    let bytes: [UInt8]
    do { bytes = try WholeFile.read(path, limit: Genesis.maximumFileBytes) } catch { throw .file(error) }
    do { return try Genesis(file: bytes) } catch { throw .network(path: path, error) }
  }

  /// Creates a node in `directory`, which must be new or empty, or hold an identity without a network file.
  ///
  /// - Parameters:
  ///   - source: where the network file came from, for errors.
  ///   - passphrase: asks for the passphrase of a new identity; called after all other checks.
  ///   - cost: the computing effort for one guess at the passphrase.
  static func create(
    _ genesis: Genesis, from source: String, addresses: MarketAddresses = MarketAddresses(), directory: DataDirectory,
    passphrase: () throws(PassphraseError) -> SecretBytes, cost: IdentityFile.Cost = .standard
  ) throws(NodeCreationError) -> Created {
    if access(directory.identityFile, F_OK) == 0, access(directory.networkFile, F_OK) != 0 {
      return try restore(directory, genesis, addresses)
    }
    do { try genesis.checkClassNames() } catch { throw .network(path: source, error) }
    let isNew = try check(directory)
    let secret: SecretBytes
    do { secret = try passphrase() } catch { throw .passphrase(error) }

    if isNew, mkdir(directory.path, 0o700) != 0 { throw .system("mkdir", path: directory.path, errno: errno) }
    let identity = ProofOfWork.identity()
    do throws(NodeCreationError) {
      guard chmod(directory.path, 0o700) == 0 else {
        throw .system("chmod", path: directory.path, errno: errno)
      }
      try save(genesis, addresses, in: directory)
      do {
        try IdentityFile.create(identity, inDirectory: directory.path, passphrase: secret, cost: cost)
      } catch {
        throw .identity(error)
      }
    } catch {
      unlink(directory.networkFile)
      unlink(directory.addressesFile)
      if isNew { rmdir(directory.path) }
      throw error
    }
    return Created(node: identity.nodeID, genesis: genesis, isRestored: false)
  }

  /// Makes a node of the identity in `directory`, with whatever else is there.
  private static func restore(
    _ directory: DataDirectory, _ genesis: Genesis, _ addresses: MarketAddresses
  ) throws(NodeCreationError) -> Created {
    let node: NodeID
    do { node = try IdentityFile.nodeID(inDirectory: directory.path) } catch { throw .identity(error) }
    do throws(NodeCreationError) {
      try save(genesis, addresses, in: directory)
    } catch {
      unlink(directory.networkFile)
      throw error
    }
    return Created(node: node, genesis: genesis, isRestored: true)
  }

  private static func save(
    _ genesis: Genesis, _ addresses: MarketAddresses, in directory: DataDirectory
  ) throws(NodeCreationError) {
    try write(genesis.file, to: directory.networkFile)
    guard addresses != MarketAddresses() else { return }
    do { try addresses.save(in: directory) } catch { throw .addresses("\(error)") }
  }

  /// Whether the directory has to be created; an existing one must be empty.
  private static func check(_ directory: DataDirectory) throws(NodeCreationError) -> Bool {
    do { _ = try Stat(directory.path, followTargetSymlink: false) } catch {
      guard error == .noSuchFileOrDirectory else { throw .system("stat", path: directory.path, errno: error.rawValue) }
      return true
    }
    guard Stat(of: directory.path)?.type == .directory else { throw .notDirectory(path: directory.path) }
    guard access(directory.identityFile, F_OK) != 0 else { throw .holdsNode(path: directory.path) }
    let content: [String]
    do { content = try Folder.names(in: directory.path) } catch { throw .unreadable(error) }
    guard let first = content.min() else { return false }
    throw .notEmpty(path: directory.path, holds: first)
  }

  private static func write(_ bytes: [UInt8], to path: String) throws(NodeCreationError) {
    let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw .system("open", path: path, errno: errno) }
    defer { close(descriptor) }
    if let failure = WholeFile.write(bytes, to: descriptor) { throw .system("write", path: path, errno: failure) }
    guard fsync(descriptor) == 0 else { throw .system("fsync", path: path, errno: errno) }
  }
}

/// Why a node was not created.
package enum NodeCreationError: Error, Equatable, CustomStringConvertible {
  /// The network file was not read.
  case file(FileError)
  /// Invalid network file.
  case network(path: String, GenesisError)
  /// The directory holds a node already.
  case holdsNode(path: String)
  /// The directory holds something else.
  case notEmpty(path: String, holds: String)
  /// The path is not a directory.
  case notDirectory(path: String)
  case unreadable(FileError)
  /// There is no passphrase.
  case passphrase(PassphraseError)
  /// The identity was not written.
  case identity(IdentityFileError)
  /// The addresses were not written.
  case addresses(String)
  /// A system call failed.
  case system(String, path: String, errno: Int32)

  package var description: String {
    switch self {
    case .file(let error): "network file: \(error)"
    case .network(let path, let error): "\(path): \(error)"
    case .holdsNode(let path):
      "\(path) already contains a node. Choose a new or empty directory, or start this node: "
        + "p2pnode run --data \(path.shellWord)"
    case .notEmpty(let path, let holds):
      "\(path) is not empty: it contains \(holds). Choose a new or empty directory"
    case .notDirectory(let path): "\(path) is not a directory. Choose a new or empty directory"
    case .unreadable(let error): error.description
    case .passphrase(let error): error.description
    case .identity(let error): error.description
    case .addresses(let why): why
    case .system(let call, let path, let number): "\(call) failed on \(path): \(Errno(rawValue: number))"
    }
  }
}
