import Files
import Foundation
import SystemPackage

/// Whether a data directory is on a disk that can keep a database.
extension DataDirectory {
  private static let networkFileSystems: Set<Substring> = [
    "9p", "afs", "beegfs", "ceph", "cifs", "fuse.ceph-fuse", "fuse.glusterfs", "fuse.rclone", "fuse.sshfs", "gpfs",
    "lustre", "nfs", "nfs4", "panfs", "smb3", "wekafs",
  ]

  /// What to tell the owner if it is on a network file system; nil if it is not, or if the system does not say.
  package var fileSystemWarning: String? {
    guard let status = Stat(of: path), let mounts = try? WholeFile.readIfPresent("/proc/self/mountinfo") else {
      return nil
    }
    return fileSystemWarning(device: status.deviceID.rawValue, mounts: String(decoding: mounts, as: UTF8.self))
  }

  /// - Parameter mounts: in the format of `/proc/self/mountinfo`.
  package func fileSystemWarning(device: dev_t, mounts: String) -> String? {
    // Linux spreads both numbers over the device's bits.
    let major = (device >> 8 & 0xFFF) | (device >> 32 & ~0xFFF)
    let minor = (device & 0xFF) | (device >> 12 & 0xFFFF_FF00)
    let rows = mounts.split(separator: "\n").map { $0.split(separator: " ") }
    let mount = rows.first { $0.dropFirst(2).first == "\(major):\(minor)" }
    guard let type = mount?.drop(while: { $0 != "-" }).dropFirst().first, Self.networkFileSystems.contains(type) else {
      return nil
    }
    return "\(path) is on a network file system (\(type)), where the node's database can be damaged and a second "
      + "computer can start the same node. Move it to a local disk, and set P2PNODE_DATA to its new path. "
      + "If its key has never placed an order on any computer, run `p2pnode key resume` once it has started there"
  }
}
