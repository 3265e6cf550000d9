import Gossip
import Logging
import NodeCore
import NodeCrypto
import Profiles
import Store

/// The own profile, and bulletins on disk.
extension NodeRuntime {
  /// Changes a part of this node's profile; from any thread. The core publishes it when the rate allows.
  func updateProfile(_ change: @escaping @Sendable (inout Profile) -> Void) { post(.changeProfile(change)) }

  /// Gives the core the stored bulletins, and deletes those that are damaged or obsolete. Peers have them too.
  func restoreBulletins() throws(StoreError) {
    for stored in try store.bulletins() {
      guard let bytes = stored.bytes, Bulletin.name(of: bytes) == stored.name,
        let content = try? BulletinContent(decoding: bytes)
      else {
        logger.warning("a stored profile or proof is damaged; fetching it again")
        deleteBulletin(named: stored.name)
        continue
      }
      if let obsolete = core.restore(content) { deleteBulletin(named: obsolete.name) }
    }
  }

  func save(_ bulletin: Bulletin) {
    writer.keep(.bulletin(StoredBulletin(name: bulletin.name, bytes: bulletin.bytes))) {}
  }

  func deleteBulletin(named name: Bulletin.Name) { writer.keep(.bulletin(StoredBulletin(name: name, bytes: nil))) {} }
}
