import ArgumentParser
import CommandSupport
import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeFiles
import Settlement

/// `p2pnode key`: the node's key.
package struct KeyCommand: AsyncParsableCommand {
  package static let configuration = CommandConfiguration(
    commandName: "key", abstract: "Replace the node's key, or resume after a restore.",
    subcommands: [RotateCommand.self, ResumeCommand.self])

  package init() {}
}

/// `p2pnode key rotate`: hands the feed of a running node over to a new key.
struct RotateCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rotate",
    abstract: "Replace the running node's key with a new one.",
    discussion: """
      Both keys sign the handover. The new key inherits your public record, and your place in other nodes' lists. The \
      node's orders are cancelled, so restart the node afterwards and place them again.

      All trades must be decided first, and no lease or payment may be in progress. The passphrase that you enter is \
      for the new key.
      """)

  /// The most attempts: a handover is signed again when the feed has grown meanwhile.
  private static let attempts = 8

  @OptionGroup var data: DataOption

  @OptionGroup var passphrase: PassphraseOption

  @Flag(help: "Replace the key even if leases or payments are in progress. They cannot be completed afterwards.")
  var force = false
  @OptionGroup var output: OutputOption

  func run() async throws {
    try ProcessHardening.disableCoreDumps()
    let document: RotationDocument
    do {
      document = try await replaceKey()
    } catch {
      throw try output.report(error, kind: "key", title: "The key replacement did not complete", status: 409)
    }
    let retired = NodeID(hex: document.node).map(IdentityFile.retiredName) ?? ""
    let path = data.directory.path.shellWord
    let text = """
      old key    \(document.node), kept in \(retired)
      new key    \(document.successor)
      The old feed ends at \(document.sequence). Its orders are cancelled: place them again under the new key.
      Keep a copy of \(data.directory.identityFile) and remember its passphrase.
      Next: p2pnode stop --data \(path), then p2pnode run --data \(path)
      """
    try output.put(document, text: text)
  }

  /// Makes a new key, lets the node hand its feed over to it, and replaces the old key's file.
  ///
  /// The new key is on disk before the node is told, and the node's feed decides whether the handover took place.
  /// `p2pnode run` finishes a replacement that was interrupted here.
  private func replaceKey() async throws -> RotationDocument {
    let directory = data.directory
    let key = try await data.client.call(API.key)
    let old = try IdentityFile.nodeID(inDirectory: directory.path)
    guard key.node == old.hex else {
      throw CommandFailure(
        "the running node is \(key.node), but the key file belongs to \(old.hex); restart the node first")
    }
    if let successor = key.successor {
      throw CommandFailure("the key has already been replaced by \(successor); restart the node")
    }
    let network = try directory.genesis().networkID
    let new = ProofOfWork.identity()
    let name = IdentityFile.waitingName(of: new.nodeID)
    let secret = try passphrase.source.read(isNew: true)
    try IdentityFile.create(new, inDirectory: directory.path, passphrase: secret, name: name)
    let document: RotationDocument
    do throws(NodeClientError) {
      document = try await rotate(from: old, to: new, network: network)
    } catch {
      // The new file is deleted only if the node has refused. After a lost answer the handover may have taken place.
      if case .problem(let problem) = error, [400, 409, 503].contains(problem.status) {
        unlink(IdentityFile.path(inDirectory: directory.path, name: name))
      }
      throw error
    }
    do {
      try IdentityFile.takeOver(from: old, to: new.nodeID, inDirectory: directory.path)
    } catch {
      throw CommandFailure(
        "the key was replaced by \(new.nodeID), but the new key file could not be moved into place: \(error). "
          + "To finish, run `p2pnode stop` and then `p2pnode run`")
    }
    return document
  }

  private func rotate(
    from old: NodeID, to new: Identity, network: NetworkID
  ) async throws(NodeClientError) -> RotationDocument {
    var attempt = 0
    while true {
      attempt += 1
      let key = try await data.client.call(API.key)
      let previous = EntryID(hex: key.previous) ?? EntryID(bytes: network.bytes)
      guard let previous else { preconditionFailure("an id of 32 bytes") }
      let signed = Handover(author: old, sequence: key.sequence, previous: previous).signed(by: new, network: network)
      do {
        return try await data.client.call(
          API.rotateKey,
          body: RotationRequest(
            successor: new.nodeID.hex, sequence: key.sequence, previous: key.previous,
            signature: Hex.encode(signed.signature.bytes), force: force))
      } catch {
        guard case .problem(let problem) = error, problem.status == 409, attempt < Self.attempts else { throw error }
      }
    }
  }
}
