import Files
import Foundation
import Market
import NodeAPI
import NodeCrypto
import WorkerProtocol

/// The ssh keys in a node's data directory: the node's own pair, and the public keys that may come into what it rents.
/// The node needs no other directory for them.
package struct LeaseKeys: Sendable {
  /// The most bytes that are read of `authorized_keys`.
  private static let maximumBytes = LeaseSetupDocument.maximumKeys * SSHPublicKey.maximumBytes

  private let directory: String

  /// The keys of the node in `directory`.
  package init(_ directory: DataDirectory) { self.directory = directory.resolve("ssh") }

  /// The private key, with which `ssh` logs in.
  package var privateFile: String { directory + "/id_ed25519" }
  /// The public keys that may come in, a line each. People may edit it.
  package var authorizedFile: String { directory + "/authorized_keys" }

  /// Exists once `authorized_keys` has only keys that the owner has chosen.
  private var chosenMark: String { directory + "/chosen" }

  /// The keys for a new lease; empty without an `authorized_keys`. They lack their comments, which often name a person.
  package func authorized() throws(FileError) -> [String] {
    try keys(in: authorizedFile).prefix(LeaseSetupDocument.maximumKeys).map(\.key)
  }

  /// Makes the node's own pair, unless it is there, and lets it and `others` in.
  ///
  /// - Returns: how many keys were added to `authorized_keys`.
  @discardableResult
  package func prepare(adding others: [SSHPublicKey] = []) throws(FileError) -> Int {
    try Folder.create(directory)
    if access(authorizedFile, F_OK) != 0 { try WholeFile.replace(chosenMark, with: "") }
    let own = try access(privateFile, F_OK) == 0 ? keys(in: privateFile + ".pub") : [makePair()]
    return try add(own + others)
  }

  /// Disables, once, the keys that releases up to 0.3.0 copied from the user's `~/.ssh`. Code hosts publish such keys, so
  /// a provider could tell whose node this is.
  ///
  /// - Returns: a sentence for the owner; nil if nothing has changed.
  package func disableCopies(of personalKeys: () -> [SSHPublicKey]) throws(FileError) -> String? {
    guard access(chosenMark, F_OK) != 0, access(authorizedFile, F_OK) == 0 else { return nil }
    let copied = Set(personalKeys().map(\.key)).subtracting(try keys(in: privateFile + ".pub").map(\.key))
    let lines = try text(of: authorizedFile).split(whereSeparator: \.isNewline).map(String.init)
    let kept = lines.map { line in SSHPublicKey(line).map { copied.contains($0.key) } == true ? "# \(line)" : line }
    if kept != lines { try WholeFile.replace(authorizedFile, with: kept.map { $0 + "\n" }.joined()) }
    try WholeFile.replace(chosenMark, with: "")
    guard kept != lines else { return nil }
    return "Providers no longer get your personal ssh keys, which are now commented out in \(authorizedFile). "
      + "To let one in again: p2pnode ssh-config --key FILE"
  }

  private func makePair() throws(FileError) -> SSHPublicKey {
    let pair = SSHKeyPair.generate(comment: "p2pnode")
    let text = pair.privateKey.withBytes {
      Data($0).base64EncodedString(options: [.lineLength76Characters, .endLineWithLineFeed])
    }
    let line = "\(SSHKeyPair.kind) \(Data(pair.publicKey).base64EncodedString()) p2pnode"
    guard let key = SSHPublicKey(line) else { preconditionFailure("a new key is not one: \(line)") }
    // The private key comes last: while it is missing, the pair is made again.
    try WholeFile.replace(privateFile + ".pub", with: line + "\n")
    try WholeFile.replace(
      privateFile, with: "-----BEGIN OPENSSH PRIVATE KEY-----\n\(text)\n-----END OPENSSH PRIVATE KEY-----\n")
    return key
  }

  /// The keys in a file, each once.
  private func keys(in path: String) throws(FileError) -> [SSHPublicKey] {
    try text(of: path).split(whereSeparator: \.isNewline).compactMap { SSHPublicKey(String($0)) }.distinct(by: \.key)
  }

  private func text(of path: String) throws(FileError) -> String {
    PlainText.string(try WholeFile.readIfPresent(path, limit: Self.maximumBytes) ?? [])
  }

  /// Appends the keys that are not in `authorized_keys`, whose other lines stay as they are.
  private func add(_ keys: [SSHPublicKey]) throws(FileError) -> Int {
    var known = Set(try self.keys(in: authorizedFile).map(\.key))
    let new = keys.filter { known.insert($0.key).inserted }
    guard !new.isEmpty else { return 0 }
    var text = try text(of: authorizedFile)
    if text.last?.isNewline == false { text += "\n" }
    try WholeFile.replace(authorizedFile, with: text + new.map { $0.line + "\n" }.joined())
    return new.count
  }
}
