import Foundation

/// The size of a file system, and what is free of it.
struct DiskSpace: Equatable {
  var totalBytes: Int64
  var freeBytes: Int64

  /// Downloads stop when no more than this is free, so that the machine itself keeps working.
  var floorBytes: Int64 { min(totalBytes / 20, 5 * DiskBudget.gigabyte) }
}

extension DiskSpace {
  /// The space of the file system that holds `path`, or would hold it.
  init(at path: String) throws {
    var folder = URL(fileURLWithPath: path)
    var status = statvfs()
    while statvfs(folder.path, &status) != 0 {
      guard errno == ENOENT, folder.path != "/" else { throw StorageError(errno: errno, path) }
      folder.deleteLastPathComponent()
    }
    totalBytes = Int64(clamping: UInt64(status.f_blocks) * UInt64(status.f_frsize))
    freeBytes = Int64(clamping: UInt64(status.f_bavail) * UInt64(status.f_frsize))
  }
}

/// How the storage's disk is divided between the leases' disks and images.
struct DiskBudget: Equatable {
  static let gigabyte: Int64 = 1_000_000_000
  /// A file on ext4 ends at 16 TiB.
  static let maximumLeaseBytes: Int64 = 15 << 40
  /// Enough for a 20 GB image while it is unpacked, next to a few others.
  private static let usualImageBytes = 100 * gigabyte

  /// The bytes that are free or held by the disks of leases.
  let capacity: Int64
  /// What the disks of leases leave free.
  let imageBytes: Int64
  private let leasesBytes: Int64
  private let bytesPerGPU: Int64?

  init(capacity: Int64, settings: WorkerSettings) {
    self.capacity = capacity
    // With docker, the worker unpacks a second copy of each image.
    let copies: Int64 = settings.engine == .docker ? 2 : 1
    let usual = max(capacity / 4, min(Self.usualImageBytes * copies, capacity / 2))
    imageBytes = settings.imageSpaceGB.map { $0 * Self.gigabyte } ?? usual
    leasesBytes = max(0, capacity - imageBytes)
    bytesPerGPU = settings.diskGB.map { $0 * Self.gigabyte }
  }

  /// The size of the disk for a lease with `gpus` of the machine's `all` GPUs.
  ///
  /// - Parameter promisedBytes: what the renter was promised. The share shrinks as images fill the space that is set
  ///   aside for them, and that must not shrink a disk that is already sold.
  func leaseBytes(gpus: Int, of all: Int, promisedBytes: Int64? = nil) -> Int64 {
    let perGPU = bytesPerGPU ?? leasesBytes / Int64(max(all, 1))
    return min(max(perGPU * Int64(gpus), promisedBytes ?? 0), Self.maximumLeaseBytes)
  }

  /// How much renters' images may take while no lease uses them. The other half is for the next download.
  var imageCacheBytes: Int64 { imageBytes / 2 }
}

extension DiskBudget {
  /// The budget of a worker's storage as it is now.
  init(_ settings: WorkerSettings) throws {
    let heldBytes = try LeaseFolder.all(in: settings.storage).map(\.allocatedBytes).reduce(0, +)
    self.init(capacity: try DiskSpace(at: settings.storage).freeBytes + heldBytes, settings: settings)
  }
}
