import NodeAPI
import NodeCrypto
import WorkerProtocol

extension PurchaseRequest {
  /// The key of the disk that it names, which differs from that of any other token. Only the node can put it in a setup.
  var diskKey: String? {
    keptDisk.map { name in
      let words = ["disk", Caller.token ?? "", name].joined(separator: "\n")
      return (Blake2b.hash(Array(words.utf8)) as Digest).short(32)
    }
  }
}

extension Resumption {
  /// - Parameter key: the key that the disk would have at a provider.
  mutating func addDisks(of leases: [LeaseDocument], current: TradeID?, key: (String) throws -> String?) rethrows {
    for lease in leases where lease.terms?.keepsDisks == true {
      guard let untilMs = lease.fetchEndMs, let own = lease.setup?.diskKey, try own == key(lease.counterparty.hex)
      else {
        continue
      }
      disks.append(Disk(of: lease, keptUntilMs: untilMs, isCurrent: lease.id == current))
    }
  }
}
