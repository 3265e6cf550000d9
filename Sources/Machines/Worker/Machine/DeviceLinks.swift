import Files
import Glibc
import SystemPackage

/// The links in `/dev/char`, which udev makes for all devices but NVIDIA's.
///
/// With systemd's control groups, runc 1.1.3 to 1.1.6 tells systemd only about devices that have such a link. The next
/// `systemctl daemon-reload` then takes the others away from running containers.
enum DeviceLinks {
  /// Makes the missing links for the character devices among `files`.
  static func ensure(for files: [String], in folder: String = "/dev/char") throws(StorageError) {
    // Without the folder there is no udev, and so no systemd.
    guard access(folder, F_OK) == 0 else { return }
    for file in files {
      guard let status = Stat(of: file), status.type == .characterSpecial else { continue }
      let link = "\(folder)/\(name(of: status.specialDeviceID.rawValue))"
      guard symlink(file, link) == 0 || errno == EEXIST else { throw StorageError(errno: errno, link) }
    }
  }

  /// A device number as `major:minor`, by the layout in makedev(3).
  static func name(of number: dev_t) -> String {
    let major = (number >> 8 & 0xFFF) | (number >> 32 & 0xFFFF_F000)
    let minor = (number & 0xFF) | (number >> 12 & 0xFFFF_FF00)
    return "\(major):\(minor)"
  }
}
