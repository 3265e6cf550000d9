import Files
import Foundation
import SystemPackage

/// A folder that only one lease's root can enter, with everything that its container mounts.
///
/// In a user namespace, the runtime has no right to enter the worker's storage. Podman would solve that by opening each
/// folder on the way to all users of the machine.
struct MountStage {
  private static let parent = "/run/p2pnode-leases"

  private let path: String

  init(of container: String) { path = "\(Self.parent)/\(container)" }

  /// Sets up the stage.
  ///
  /// - Returns: the same container, with its files taken from there.
  func prepare(for plan: ContainerPlan, ids: IDRange) throws -> ContainerPlan {
    try remove()
    try Folder.create(path)
    chmod(Self.parent, 0o711)
    let options = "mode=500,uid=\(ids.root),gid=\(ids.root),size=64k"
    guard mount("tmpfs", path, "tmpfs", UInt(MS_NOSUID), options) == 0 else { throw StorageError(errno: errno, path) }

    var staged = plan
    staged.root = try bind(plan.root, as: "root")
    staged.tools = try bind(plan.tools, as: "tools")
    for (index, mount) in plan.mounts.enumerated() {
      staged.mounts[index].source = try bind(mount.source, as: "mount-\(index)")
    }
    for (index, device) in plan.deviceFiles.enumerated() {
      staged.deviceCopies[device] = try copy(device, as: "device-\(index)", for: ids)
    }
    return staged
  }

  func remove() throws {
    let isUnmounted = umount2(path, Int32(MNT_DETACH)) == 0 || errno == EINVAL || errno == ENOENT
    guard isUnmounted else { throw StorageError(errno: errno, "unmounting \(path)") }
    rmdir(path)
  }

  private func bind(_ source: String, as name: String) throws -> String {
    let target = "\(path)/\(name)"
    let isFolder = try status(of: source).type == .directory
    let created = isFolder ? mkdir(target, 0o700) : mknod(target, S_IFREG | 0o600, 0)
    guard created == 0, mount(source, target, nil, UInt(MS_BIND), nil) == 0 else {
      throw StorageError(errno: errno, source)
    }
    return target
  }

  /// AMD's devices are open only to a group of the host, to which nobody in the container belongs.
  private func copy(_ device: String, as name: String, for ids: IDRange) throws -> ContainerPlan.DeviceCopy {
    let target = "\(path)/\(name)"
    let number = try status(of: device).specialDeviceID.rawValue
    guard mknod(target, S_IFCHR | 0o600, number) == 0 else { throw StorageError(errno: errno, device) }
    try ids.own(target)
    return ContainerPlan.DeviceCopy(path: target, numbers: DeviceLinks.name(of: number))
  }

  private func status(of file: String) throws -> Stat {
    do { return try Stat(file) } catch { throw StorageError(errno: error.rawValue, file) }
  }
}
